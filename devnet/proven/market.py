"""The tokens and the market of a devnet's proven state."""

from outcry.features.proven.types.terms import ProvenMarket, ProvenToken

TOKENS = [ProvenToken(0, 10**6), ProvenToken(1, 10**4)]  # a payment costs 0.01 XOM or USD
MARKET = ProvenMarket("XOM-USD", 0, 1, 10**7, 10, 1_000, 2_000, 10**5)  # steps of 0.1 and 0.0001
