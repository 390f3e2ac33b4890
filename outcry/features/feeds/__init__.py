"""Numbers and choices at a stated time, on which voters agree (docs/feeds/feeds.md)."""
