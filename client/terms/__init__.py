"""Terms that a signature depends on and that only nodes can tell, and how they are confirmed."""
