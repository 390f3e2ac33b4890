"""Reports of listings, the terms of the marketplace, and denied listings.

See docs/operations/moderation.md.
"""
