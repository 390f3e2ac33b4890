"""Bots that trade one spot market by the settings of a small file."""
