"""The devnet's Solana with the methods of `DevEvm`, so that one test serves both."""

import math

from solders.pubkey import Pubkey
from solders.token.state import TokenAccount

from outcry.devnet.chains.solana_ledger import USDC


class DevSolana:
    def __init__(self, local):
        self.ledger, self.endpoints, self.settings = local
        self.finalize = self.ledger.finalize

    @property
    def finality_s(self):
        return math.inf if self.ledger.finality_slots is None else 0

    @finality_s.setter
    def finality_s(self, seconds):
        self.finalize()
        self.ledger.finality_slots = {0: 0, math.inf: None}[seconds]

    def mint(self, address, asset, units):
        self.ledger.fund(address, **{"usdc" if asset else "lamports": units})

    def balance(self, address, asset):
        owner = Pubkey.from_string(address)
        account = self.ledger.account(USDC.account(owner) if asset else owner, self.ledger.slot())
        if account is None:
            return 0
        return TokenAccount.from_bytes(account.data).amount if asset else account.lamports
