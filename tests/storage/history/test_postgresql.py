"""A history in a real PostgreSQL server: shared, copied, replicated, and away."""

import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from dataclasses import replace

import pytest

from outcry.node.tables import feature_tables
from outcry.storage import Index
from outcry.storage._chain import MIGRATED_MARK
from outcry.storage.faults import HistoryBehind, HistoryMismatch, HistoryUnusable, QueryInvalid
from outcry.storage.history import indexer
from outcry.storage.history.postgresql import _copying, _sessions
from outcry.storage.history.postgresql.url import DatabaseUrl
from outcry.storage.rows import FlowRow
from tests.postgresql import PASSWORD, needs_server
from tests.storage.chain_writer import NETWORK, account, record_of, source
from tests.waiting import wait_until

pytestmark = needs_server
LARGEST = 2**63 - 1


@pytest.fixture
def url(postgresql, monkeypatch):
    monkeypatch.setattr(_sessions, "RECONNECT_PAUSE_S", 0)
    return DatabaseUrl.parse(postgresql.new_url())


@pytest.fixture
def node(tmp_path):
    """Opens the index with this name, and records some heights."""
    with ExitStack() as stack:

        def opened(name, url, heights=(), network=NETWORK):
            index = Index.open(tmp_path / name, network, tables=feature_tables(), history_url=url)
            stack.enter_context(index).record_executed(list(map(record_of, heights)))
            return index

        yield opened


def answers(index):
    return [
        index.trades(0, 1_000),
        index.account_trades(account(2), 0, 99),
        index.traded_markets(account(3)),
        index.orders(account(2), limit=99),
        index.orders(account(2), 0, "open", limit=99),
        index.orders(account(3), 0, "history", limit=2, before=70),
        index.recent_orders(account(3), 2),
        index.candles(0, "1m", 0, LARGEST, 99),
        index.daily_closes(0, 0, 99),
        index.price_before(0, LARGEST),
        index.flows(account(1), 0, 2),
        index.flows(account(1), LARGEST, 2),
        index.transactions_at(1, 99),
        index.transaction(source(1, 0)),
        index.rejections(source(1, 0), 9),
        index.history.horizon("long"),
    ]


def eventual_answers(index):
    def attempt():
        with suppress(HistoryBehind):
            return answers(index)

    return wait_until(attempt)


def test_any_text_and_the_largest_sums_give_the_answers_of_sqlite(node, url):
    both = node("file", None), node("server", url)
    for height, text in enumerate(["\0", "\1\2\0\1\3", "NULL", "\\\"{,}'$1?", "", " é😀\n"], 1):
        record = record_of(height)
        first_order = record_of(1 + (height - 1) // 2 * 2).orders[2].order
        fee = LARGEST if height < 3 else -LARGEST
        trade = record.trades[1]._replace(price=LARGEST, maker_fee=fee, maker_order=first_order)
        orders = [row._replace(client_id=text) for row in record.orders]
        flows = [FlowRow(0, account(1), 0, fee, max(fee, 0), height)] * 2
        for index in both:
            index.record_block(replace(record, orders=orders, trades=[trade], flows=flows))
        assert answers(both[0]) == answers(both[1])


def test_an_interrupted_copy_of_the_sqlite_history_continues(node, url, monkeypatch):
    monkeypatch.setattr(_copying, "PAGE_ROWS", 2)
    with node("node", None, range(1, 5)) as index:
        list(index.prune_blocks(4))
    with node("node", url, [5]) as index:
        for _ in range(4):
            index.history.index()
        assert index.history.database.status().copying == "orders"
    with pytest.raises(HistoryUnusable, match="unfinished copy"):
        node("other", url, [1]).history.index()
    monkeypatch.setattr(_copying, "PAGE_ROWS", 50)
    assert answers(node("node", url, [6])) == answers(node("file", None, range(1, 7)))


def test_blocks_are_recorded_and_kept_until_the_server_is_back(node, url, postgresql):
    index = node("node", url, [1, 2])
    answers(index)
    with postgresql.away():
        with pytest.raises(HistoryBehind, match="E637") as refused:
            index.trades(0, 1)
        assert str(url.port) not in refused.value.sentence
        index.close()
        index = node("node", url, [3, 4])
        assert index.transaction(source(4, 1)).height == 4
        with pytest.raises(HistoryBehind):
            list(index.prune_blocks(4))
    assert eventual_answers(index)[:3] == answers(node("file", None, range(1, 5)))[:3]
    assert [row.height for row in index.orders(account(2), limit=9)] == [4, 3, 2, 1]


def test_a_server_that_hangs_delays_only_the_first_query_and_not_the_stop(node, url, postgresql):
    index = node("node", url, [1])
    answers(index)
    with postgresql.frozen():
        index.record_block(record_of(2))
        for index.history.wait_s_max in 0.1, float("inf"):
            with pytest.raises(HistoryBehind, match="not reached height 2"):
                index.trades(0, 1)
        index.close()
        with pytest.raises(HistoryUnusable, match="timed out"):
            node("node", url).history.index()


def test_two_writers_record_each_row_once(node, url, monkeypatch):
    monkeypatch.setattr(indexer, "STEP_BYTES", 1)
    writers = [node(name, url, range(1, 13)) for name in "ab"]
    with ThreadPoolExecutor() as threads:
        assert list(threads.map(answers, writers)) == [answers(node("c", None, range(1, 13)))] * 2


@pytest.mark.parametrize(("first", "network"), [(3, NETWORK), (4, NETWORK), (1, b"o" * 32)])
def test_a_node_that_lacks_the_next_rows_writes_nothing(node, url, first, network):
    answers(node("first", url, [1, 2]))
    with pytest.raises(HistoryMismatch):
        node("joined", url, range(first, 6), network).history.index()


def test_migrated_blocks_are_not_taken_for_blocks_without_rows(node, url):
    answers(node("first", url, [1]))
    migrated = node("migrated", url, [1, 2, 3])
    migrated.record_marks([(MIGRATED_MARK, b"2")])
    with pytest.raises(HistoryMismatch, match="begin at 3"):
        migrated.history.index()


def test_a_number_out_of_range_is_not_taken_for_an_outage(node, url):
    index = node("node", url, [1])
    with pytest.raises(QueryInvalid):
        index.private_trades(account(1), 1, market=LARGEST + 1)
    assert index.trades(0, 1)


def test_a_role_that_can_only_read_waits_for_the_writer(node, url, postgresql):
    writer, role = node("writer", url, [1]), f"{url.user}_reader"
    answers(writer)
    postgresql.sql(
        f"""CREATE USER {role} PASSWORD '{PASSWORD}' IN ROLE pg_read_all_data;
        ALTER ROLE {role} SET search_path = {url.user}"""
    )
    reader = node("reader", replace(url, user=role), [3])
    reader.history.index()
    assert reader.history.height == 1
    writer.record_executed([record_of(2), record_of(3)])
    assert answers(writer) == answers(reader)


def test_a_replica_is_awaited_and_a_failover_to_it_loses_no_row(node, url, postgresql):
    writer = node("writer", url, [1])
    answers(writer)
    with postgresql.replica() as replica:
        gateway = node("gateway", replace(url, port=replica.port), [1, 2])
        writer.record_block(record_of(2))
        assert answers(writer) == answers(gateway)
        assert gateway.history.database.status().is_read_only
        replica.crash()
        writer.record_block(record_of(3))
        expected = writer.trades(0, 99)
        with postgresql.away():
            replica.port = postgresql.port
            try:
                replica.start()
                with pytest.raises(HistoryBehind):
                    writer.trades(0, 99)
                replica.sql("SELECT pg_promote()")
                assert eventual_answers(writer)[0] == expected
            finally:
                replica.crash()


def test_pruning_removes_blocks_and_no_rows(node, url):
    index = node("node", url, range(1, 6))
    list(index.prune(4, restartable_at=5))
    index.shrink()
    assert index.oldest().height == 4
    assert answers(index) == answers(node("file", None, range(1, 6)))


def test_a_table_of_another_release_is_refused(node, url, postgresql):
    answers(node("first", url, [1]))
    postgresql.sql("UPDATE definitions SET sql = 'other' WHERE name = 'trades'", url.user)
    with pytest.raises(HistoryUnusable, match="has defined trades"):
        node("second", url, [1]).history.index()


def test_a_password_file_is_read_for_each_connection(node, url, tmp_path):
    file = tmp_path / "password"
    index = node("node", replace(url, password="", password_file=str(file)), [1])
    for reason, next_password in ("No such file", f"{PASSWORD}!"), ("authentication", PASSWORD):
        with pytest.raises(HistoryUnusable, match=reason) as refused:
            index.history.index()
        assert PASSWORD not in str(refused.value)
        file.write_text(f"{next_password}\n")
    assert index.trades(0, 1)


def test_tls_verifies_the_authority_and_the_host(node, url, postgresql):
    verified = replace(url, sslmode="verify-full")
    with pytest.raises(HistoryUnusable, match="refuses SSL"):
        node("plain", verified).history.index()
    key, certificate = postgresql.data / "server.key", postgresql.data / "server.crt"
    request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=db -addext subjectAltName=IP:127.0.0.1"
    openssl = postgresql.installed / "bin" / "openssl"
    subprocess.run([openssl, *request.split(), "-keyout", key, "-out", certificate], check=True)
    postgresql.own(key)
    trusting = replace(verified, sslrootcert=str(certificate))
    with postgresql.away(), ExitStack() as stack:
        stack.callback(postgresql.crash)
        postgresql.start("--ssl=on")
        assert node("trusting", trusting, [1]).trades(0, 1)
        for wrong in verified, replace(trusting, host="localhost"):
            with pytest.raises(HistoryUnusable, match="certificate verify failed"):
                node(wrong.host, wrong).history.index()


# Ten times as many rows add up to four probes to each bisection.
