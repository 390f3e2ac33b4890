"""Perpetual futures in the SDK: `viewer.perpetuals` and `trader.perpetuals`."""
