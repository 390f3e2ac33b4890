"""Who decides, what each validator did, and its keys."""
