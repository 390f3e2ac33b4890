"""An owner's ledger on its device.

reading    the node's pages, merged with the parts below and checked against the holdings
parts      what a feature adds that only the device knows
chain      the vault's transactions, and emergency exits
formats    the rows of the export, and of the import files of tax programs
"""
