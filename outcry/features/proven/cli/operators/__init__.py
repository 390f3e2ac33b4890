"""The commands of `outcry proven` for the operators of validators."""
