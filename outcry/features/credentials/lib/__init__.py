"""Issuing, showing and checking AnonCreds credentials, all outside the state machine."""
