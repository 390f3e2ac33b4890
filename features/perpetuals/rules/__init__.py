"""Perpetual futures. `perpetuals.feature` is their face, and says in which order to read on."""
