"""The command line says why an order waits."""

from outcry.cli.connect import open_trader
from outcry.client import RefusedByNode, Trader, Wallet


async def test_a_command_says_why_an_order_is_sent_again(monkeypatch, capsys):
    heard = {}

    class Connected:
        def __init__(self, *_, **options):
            heard.update(options)

        async def __aenter__(self):
            return self

        async def __aexit__(self, *_):
            pass

        def subaccount(self, _number):
            return self

    monkeypatch.setattr(Trader, "connect", Connected)
    async with open_trader("http://127.0.0.1:1", Wallet.create()):
        heard["on_busy"](RefusedByNode("E497", "the network is busy"))
    assert capsys.readouterr().err == "  the network is busy; trying again (E497)\n"
