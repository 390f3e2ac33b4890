"""Keys, orders and signatures of proven states, for web/protocol/test/states."""

from random import Random

from outcry.primitives.bn254.babyjubjub import JubjubKey
from outcry.primitives.bn254.field import ORDER
from outcry.primitives.states.slots import HEAD, TERMS, StateOrder, account_key
from tests.primitives.bn254.signatures import invalid, unreduced, valid


def vectors():
    chance, layout = Random(1), HEAD | TERMS
    orders = [
        {"account": 7, "sells": 0, "buys": 1, "most": 100, "least": 50, "number": 1, "until": 9},
        {name: 2**bits - 1 for name, bits in layout.items()},
        {name: chance.getrandbits(bits) for name, bits in layout.items()},
    ]
    return {
        "bits": layout,
        "orders": [_order(each, chance.randbytes(32), chance.randrange(ORDER)) for each in orders],
        "valid": {name: _signed(*case) for name, case in valid().items()},
        "invalid": {name: _signed(*case) for name, case in (invalid() | unreduced()).items()},
    }


def _order(fields, seed, domain):
    order, key = StateOrder(**fields), JubjubKey(seed)
    return {
        "order": fields | {"most": str(order.most), "least": str(order.least)},
        "seed": "0x" + seed.hex(),
        "domain": str(domain),
        "packed": f"{order.head} {order.terms}",
        "keys": f"{account_key(key.public)} {account_key(key.public, may_move=False)}",
        "signed": _signed(order.hash(domain), key.sign(order.hash(domain))),
    }


def _signed(message, signature):
    return " ".join(map(str, (message, *signature.key, *signature.r, signature.s)))
