"""`outcry wallet`: wallet files, keys, deposits and withdrawals."""
