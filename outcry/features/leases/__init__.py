"""Files that validators store for a fee (docs/trading/files.md)."""
