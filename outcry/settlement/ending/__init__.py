"""The end of a third vault: when it pays, and who bears what dropped rollup blocks have paid."""
