"""A trader's orders: public, private, hidden and scaled."""
