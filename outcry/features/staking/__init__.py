"""Validators' stakes, scores and resolutions (docs/operations/validating.md)."""
