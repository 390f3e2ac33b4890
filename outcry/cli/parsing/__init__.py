"""What all commands add to Typer: suggestions, plain help and plain refusals."""
