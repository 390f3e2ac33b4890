"""Privacy scores for web/protocol, from a random log that is dense with coincidences."""

from random import Random

import msgspec

from outcry.devnet.lab.linking import providers
from outcry.devnet.lab.linking.funds import score_before
from outcry.devnet.lab.linking.providers import FEE, FUND, MINUTE_MS, OPENING
from outcry.features.funds.lib.score import Scorer
from outcry.features.funds.lib.score_trail import FundTrail
from outcry.primitives import codec
from outcry.primitives.notes.entries import Shielding

WALLETS, TURNS = 60, 300
SIZES = 100, 100, 100, 200
UNITS = [millions * 10**6 for millions in (100, 200, 201, 300, 900, 5_000)]


def account(number):
    return bytes([number + 1]) * 20


def steps(draw):
    """Each wallet has a main account and a subaccount. Wallet 0 is the treasury's."""
    now_ms, held = 0, []
    for _ in range(TURNS):
        now_ms += draw.choice([1, 20, 200]) * MINUTE_MS
        who, shares, kind = draw.randrange(WALLETS), draw.choice(SIZES), draw.randrange(30)
        spent = draw.choices(UNITS[:4], k=2)
        if kind == 0:
            for one in draw.sample(range(WALLETS), 10):
                held.append(one)
                yield one, providers.shielding(now_ms, account(one), FUND, shares)
        elif kind < 10:
            for token in (0, 1):
                sender = account(who + draw.choice([0, WALLETS]))
                yield who, providers.shielding(now_ms, sender, token, draw.choice(UNITS) + FEE)
        elif kind < 15 or not held:
            held.append(who)
            yield from ((who, entry) for entry in providers.purchase(now_ms, shares, *spent))
        elif kind < 22:
            yield draw.choice(held), providers.redemption(now_ms, shares, *spent)
        else:
            who = draw.choice(held)
            recipient = account(who + WALLETS * draw.choice([1, 2, 2, 2, 3, 3, 3]))
            yield who, providers.spending(now_ms, 1, spent[0], recipient)


def vectors():
    trail, log = FundTrail(), [OPENING]
    owners = trail.owners
    owners.subaccounts = {account(one + WALLETS): account(one) for one in range(WALLETS)}
    owners.treasury = account(0)
    trail.read(OPENING)
    scorers = [Scorer(trail) for _ in range(WALLETS)]
    wallets = [{"own": [], "scores": []} for _ in scorers]
    for who, entry in steps(Random(1)):
        if isinstance(entry, Shielding):
            score = scorers[who].ticket(entry.token, entry.units, 50)
        else:
            _, score = score_before(entry, scorers[who])
        wallets[who]["own"].append(len(log))
        wallets[who]["scores"].append(msgspec.to_builtins(score))
        scorers[who].remember(entry)
        trail.read(entry)
        log.append(entry)
    pairs = [[f"0x{one.hex()}" for one in pair] for pair in owners.subaccounts.items()]
    return {
        "entries": [f"0x{codec.encode(entry).hex()}" for entry in log],
        "owners": {"total": WALLETS, "subaccounts": pairs, "treasury": f"0x{account(0).hex()}"},
        "wallets": wallets,
    }
