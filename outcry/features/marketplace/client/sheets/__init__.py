"""Listings from a CSV file, and sales as one. The page has the same in web/src/shop/selling."""
