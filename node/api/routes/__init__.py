"""The routes of the core, one module for each subject."""
