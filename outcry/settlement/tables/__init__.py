"""Balance tables, with which a reader of the vault skips its old logs."""
