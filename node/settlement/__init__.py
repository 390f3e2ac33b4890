"""The bridge between this node and the vault: reports, rollup blocks, withdrawals."""
