"""What a test needs to dial a node from a plain libp2p host, as a validator would."""

import trio

from outcry.p2p import parse_address

PROTOCOL = "/outcry/6e657421/validator/1"


def id_of(network):
    return parse_address(network.address).peer


async def never_read(_stream):
    await trio.sleep_forever()
