"""The circuits of proven states, with their keys, trusted setup and provers."""
