"""`outcry doctor`, and the checks that other commands share with it."""
