"""The methods of `Trader` and the commands with a wallet that have no scenario, and why.

Commands begin with "outcry", and a name may be a pattern.
"""

UNPLAYED = {
    "It only reads, or builds what another call sends.": """
        accounts, after, all_accounts, all_balances, balances, files, fills, find_order, holdings,
        is_development, ledger, offers, order_history, order_numbers, order_result, orders,
        parent_orders, placed_by, plan_withdraw_all, private_trades, timed, waiting_orders,
        withdrawal_wait, withdrawals, withdrawals_to_others, worst_price,
        credentials.wait_checked, funds.tickets, governance.changes, leases.__call__,
        liquidity.plan*, liquidity.positions, liquidity.removal, marketplace.delivery_note,
        marketplace.download, marketplace.draft, marketplace.order_note, marketplace.plan*,
        marketplace.quote, marketplace.sales, marketplace.watch, notes.keep_keys, outcomes.account,
        outcomes.history, outcomes.*opening, perpetuals.check_closing, perpetuals.has_atomic_orders,
        perpetuals.holder_of*, perpetuals.isolated, perpetuals.margin*, perpetuals.position*,
        perpetuals.preview, tokens.admission, validators.check_stake,
        crosschain.pending, proven.balances, proven.cancellation, proven.orders,
        outcry crosschain chains, outcry crosschain quotes, outcry crosschain watch,
        outcry proven balance, outcry proven history, outcry proven orders, outcry solver status,
        outcry account allowance, outcry * list, outcry account show, outcry credential claims,
        outcry export, outcry fees subscriptions, outcry file leases, outcry margin history,
        outcry margin status, outcry offer trades, outcry order history, outcry order show,
        outcry order waiting, outcry outcome history, outcry outcome orders,
        outcry outcome positions, outcry portfolio show, outcry risk, outcry shop download,
        outcry shop export, outcry shop listings, outcry shop purchases, outcry shop reviews,
        outcry shop status, outcry shop watch, outcry trades, outcry wallet balance,
        outcry wallet withdrawals
    """,
    "It only reads notes, the pool's log or the chain, or proves something about them.": """
        notes.wallet.assess, notes.wallet.balances, notes.wallet.fund_holdings,
        notes.wallet.history, notes.wallet.lent, notes.wallet.positions, notes.wallet.show*,
        notes.wallet.wait_received, outcry fund holdings, outcry fund tickets, outcry gas,
        outcry lend status, outcry private association show, outcry private balance,
        outcry private history, outcry private receive, outcry private show, outcry wallet addresses
    """,
    "It is a step of other scenarios.": """
        connect, confirm, sign, wait_credited, wait_executed, check_terms, accept_terms,
        marketplace.upload, crosschain.check_funds, crosschain.quote_*, proven.wait,
        outcry terms *
    """,
    "It repeats `marketplace.publish`.": "marketplace.import_listings, outcry shop import",
    "It only calls `notes.shield`.": "shield",
    "It spends only credit at the node that is asked.": "pricing.get_file, outcry file get",
    "It signs nothing for the exchange, and stays on this machine.": """
        outcry wallet new, outcry wallet new-key, outcry wallet import, outcry wallet show,
        outcry wallet passphrase, outcry wallet export-key, outcry wallet phrase,
        outcry wallet recover, outcry wallet stealth-key, outcry ceremony join,
        outcry private export-key, outcry private import-key, outcry private viewing-key
    """,
    "It moves no money and grants no right: chat, files at one node, signing in and opinions.": """
        access_token, put_file, remove_file, say, signed_in, marketplace.answer,
        marketplace.open_review, marketplace.review, marketplace.room, moderation.dismiss,
        moderation.report, outcry chat *, outcry file remove, outcry shop answer,
        outcry shop discuss, outcry shop dismiss, outcry shop open-review, outcry shop report,
        outcry shop review, outcry shop talk, outcry wallet sign-in
    """,
    "Its own tests run it through a lying node.": "outcry connector *, outcry page",
    "It speaks to the chain or to a state's operator, not to a node.": """
        outcry devnet faucet, outcry exit*, outcry settlement *, outcry state *, outcry swap approve
    """,
}
