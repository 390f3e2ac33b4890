"""The arithmetic of validators' scores, and of the count of their ballots."""
