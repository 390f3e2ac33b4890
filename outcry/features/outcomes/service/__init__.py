"""A node's part in outcome markets: routes, history, holdings, the ledger, and rooms."""
