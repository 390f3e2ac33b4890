"""The rules of perpetual futures. Begin with `feature`, which says in which order to read on."""
