"""A node with `history` under [storage]: its configuration, and trading through an outage."""

from contextlib import ExitStack

import httpx
import pytest
import trio

from outcry.cli.doctor.database_checks import check_database
from outcry.client import Trader, Wallet
from outcry.node.config import load_config
from outcry.node.faults import ConfigInvalid
from outcry.node.history.service import _Worker
from outcry.node.tables import feature_tables
from outcry.storage import Index
from outcry.storage.history.postgresql.url import DatabaseUrl
from tests.children import children_running
from tests.client.single_node import CONFIG, running_network
from tests.postgresql import PASSWORD, needs_server
from tests.storage.chain_writer import NETWORK, record_of
from tests.waiting import WAIT_S, wait_until


def section(url):
    return f'\n[storage]\nhistory = "{url}"\n'


def configured(folder, url):
    path = folder / "node.toml"
    path.write_text(CONFIG.format(port=1, evm="http://127.0.0.1:1") + section(url))
    return load_config(path)


@pytest.mark.parametrize(
    "url",
    [
        "mysql://me:{}@db/outcry",
        "postgresql://me:{}@db",
        "postgresql://me:{}/x@db/outcry",
        "postgresql://me:x@y/{}@db/outcry",
        'postgresql://me:{}"@db/outcry',
        "postgresql://me:{}@db:99999/outcry",
        "postgresql://me@db/outcry?{}",
        "postgresql://me:{}@db/outcry?sslmode=prefer",
        "postgresql://me:{}@db/outcry?sslmode=require&sslrootcert=ca.pem",
        "postgresql://me:{}@db/outcry?password_file=secret",
    ],
)
def test_a_wrong_url_is_refused_without_its_password(tmp_path, url):
    with pytest.raises(ConfigInvalid) as refused:
        configured(tmp_path, url.format(PASSWORD))
    assert PASSWORD not in str(refused.value)


def test_other_machines_are_verified_and_files_are_beside_the_configuration(tmp_path):
    url = configured(tmp_path, "postgresql://me@db/outcry?password_file=a%20b").history_url
    assert (url.port, url.sslmode, url.password_file) == (5432, "verify-full", f"{tmp_path}/a b")


@needs_server
def test_the_doctor_reaches_postgresql_by_its_socket_and_creates_nothing(tmp_path, postgresql):
    url = f"postgresql://postgres@:{postgresql.port}/postgres?host={postgresql.folder}"
    [found] = check_database(configured(tmp_path, url), None)
    assert found.what.endswith("writable and empty")
    assert not postgresql.sql("SELECT 1 FROM pg_tables WHERE schemaname = 'public'")


@needs_server
def test_the_indexers_process_writes_to_postgresql_and_shows_no_password(tmp_path, postgresql):
    url, path = DatabaseUrl.parse(postgresql.new_url()), tmp_path / "index.db"
    with Index.open(path, NETWORK, tables=feature_tables(), history_url=url) as index:
        worker = _Worker(index.history, str(path), NETWORK.hex())
        try:
            worker.start()
            index.record_block(record_of(1))
            assert len(index.trades(0, 99)) == 10
            assert index.history.worker is worker
            [process] = children_running("outcry.node.history.worker")
            assert PASSWORD not in str(process.cmdline())
        finally:
            worker.stop()


@pytest.fixture
def network(tmp_path, postgresql):
    """A validator that has started while its database was away."""
    url = postgresql.new_url()
    with ExitStack() as stack:
        with postgresql.away():
            running = stack.enter_context(running_network(tmp_path, configured=section(url)))
        yield running


@needs_server
def test_a_node_trades_while_postgresql_is_away(network, postgresql):
    seller, buyer = Wallet.create(), Wallet.create()

    async def trade():
        for wallet, token, units, place in (
            (seller, "BTC", "1", Trader.sell),
            (buyer, "USD", "30000", Trader.buy),
        ):
            network.bank.fund(wallet, 10**10)
            with trio.fail_after(WAIT_S):
                async with Trader.connect(network.url, wallet, evm=network.bank.url) as trader:
                    await trader.wait_credited(await trader.deposit(token, units))
                    await trader.wait_executed((await trader.authorize()).id)
                    await trader.wait_executed((await place(trader, "BTC-USD", "1", "20000")).id)

    def trades():
        path = "/v1/markets/BTC-USD/trades"
        return httpx.get(network.url + path, trust_env=False, timeout=WAIT_S)

    def diagnosis():
        return check_database(load_config(network.config), network.bank.genesis)[0]

    wait_until(lambda: trades().is_success)
    with postgresql.away():
        trio.run(trade)
        assert "E605" in trades().text
        assert "E637" in diagnosis().what
    assert len(wait_until(lambda: trades().json().get("trades"))) == 1
    assert "writable and at height" in diagnosis().what
    log = network.config.with_name("node.log").read_text()
    assert "E637" in log
    assert PASSWORD not in log
