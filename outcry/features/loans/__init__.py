"""Loans against private positions (docs/trading/loans.md).

Validators open the secret of each position with the watch key (`lib.keeper`), follow it through the
pool's log (`lib.watcher`), and look for weak ones with each new price (`lib.discovery`). Their
workers prove a liquidation for each (`service.provers`). `rules.rounds` moves the sums to a sale,
whose auctions pay lenders, liquidator and reserve (`rules.sale`).
"""
