"""The rules of the marketplace; see docs/internals/marketplace.md.

    listings   offers and their revisions
    buying     the beginning of a purchase
    escrow     its steps and deadlines
    arbiters   bonds, penalties and the draw
    reviews    sealed reviews
    members    profiles and scores
    featured   the auction of featured places
    custody    money and files

Only main accounts take part, because names, private rooms and reputation belong to owners. Steps
that can pay another account need the scopes TRANSFER and WITHDRAW. A key with only TRANSFER and
CHAT can still change a listing, and spend on the network's fees.
"""

from outcry.features.marketplace.rules.feature import Marketplace as Marketplace
