"""Books, and how orders meet in them: by price and then time, or all at once in an auction."""
