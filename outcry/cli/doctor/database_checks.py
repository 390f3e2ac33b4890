"""Checks the PostgreSQL database that has a node's history."""

from outcry.cli.doctor.findings import Finding, blamed, fail, ok, warn
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.config import Config
from outcry.node.tables import feature_tables
from outcry.storage.faults import HistoryUnusable, QueryTooSlow

_CHECK = "database"


def check_database(config: Config, genesis: NetworkGenesis | None) -> list[Finding]:
    """Whether the node can use its database, which is not changed; nothing for SQLite."""
    if (url := config.history_url) is None:
        return []
    from outcry.storage.history.postgresql.database import PostgresHistory

    try:
        with PostgresHistory(config.index_path, feature_tables(), url) as database:
            found = database.status()
    except (HistoryUnusable, QueryTooSlow) as fault:
        return [blamed(_CHECK, fault)]
    if genesis is not None and found.network not in (None, genesis.network_id()):
        return [fail(_CHECK, f"{url} belongs to another network", "correct [storage] history")]
    if found.copying:
        what = f"the copy from SQLite to {url} is at the table {found.copying}"
        return [warn(_CHECK, what, "keep the node that began it running")]
    if found.network is None and found.is_read_only:
        advice = "start the node that writes it, or make this role the owner of the database"
        return [fail(_CHECK, f"{url} is empty and read-only", advice)]
    state = "empty" if found.network is None else f"at height {found.height:,}"
    return [ok(_CHECK, f"{url} is {'read-only' if found.is_read_only else 'writable'} and {state}")]
