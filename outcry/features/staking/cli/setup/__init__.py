"""The guided command that takes a validator from the installation to its registration."""
