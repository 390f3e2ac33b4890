"""`outcry export`: an owner's history as a table for taxes."""
