"""The allowances that rollup blocks state to the third vault (docs/internals/guard.md)."""
