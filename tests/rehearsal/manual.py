"""Everything that the rehearsal takes from the manual, and everything that it replaces there."""

from dataclasses import dataclass

from tests.rehearsal.excerpts import Block, Command, fill_in

# ---- what is replaced -------------------------------------------------------------------------

# By the name of each value, a regular expression for what the manual writes in its place.
PLACEHOLDERS = {
    "name": "ann|eve",
    "ip": r"203\.0\.113\.7",
    "domain": r"node\.example\.org",
    "node_url": r"NODE_URL|https://NODE|http://127\.0\.0\.1:8011",
    "chain_url": r"CHAIN_URL|https://ENDPOINT|http://127\.0\.0\.1:8545",
    "network_id": "ID",
    "passphrase": "choose-one",
    "private_key": "0x[0-9a-f]{64}",
    "operator": 'OPERATOR_ADDRESS|(?<=operator = ")0x[0-9a-fA-F]{40}',
    "temporary": "/tmp",
    "stablecoin": "USD",
    "epoch_s": r"(?<=epoch_s = )\d+",
    "day_s": r"(?<=day_s = )\d+",
    "rollup_interval_s": r"(?<=rollup_interval_s = )\d+",
}


@dataclass(frozen=True)
class Durations:
    """The times that are shorter than in a real network. Both sizes have the same steps."""

    epoch_s: int
    day_s: int  # of the limits on changes of the validator set
    rollup_interval_s: int
    chain_block_s: float
    observation_s: int  # how long the network has to go on after each disturbance


FULL = Durations(epoch_s=30, day_s=45, rollup_interval_s=15, chain_block_s=1, observation_s=20)
SHORT = Durations(epoch_s=20, day_s=30, rollup_interval_s=5, chain_block_s=0.5, observation_s=3)


def filled(text: str, **values: object) -> str:
    """Return a text of the manual with these values in the place of their `PLACEHOLDERS`."""
    return fill_in(text, {PLACEHOLDERS[name]: str(value) for name, value in values.items()})


# ---- what is taken ----------------------------------------------------------------------------

_PAGE = "operations/node.md"
SYSTEM_PACKAGES = Command(_PAGE, "apt-get install …")
INSTALL = Block(_PAGE, "…python3 -m venv /opt/outcry…")
INSTALL_UNIT = Command(_PAGE, "install …outcry.service …")
CREATE_SERVICE_USER = Block(_PAGE, "…useradd …")
ENTER_SERVICE_FOLDER = Command(_PAGE, "cd /var/lib/outcry")
DEFINE_SERVICE_COMMAND = Command(_PAGE, "outcry() …")
INIT_SERVICE = Command(_PAGE, "outcry validator init --name …")
VALIDATOR_WORDS = Command(_PAGE, "outcry validator init")
GATEWAY_WORDS = Command(_PAGE, "outcry init --role gateway")
STATUS = Command(_PAGE, "outcry status")
SERVICE_DOCTOR = Command(_PAGE, "outcry doctor --config …")
NGINX_SITE = Block(_PAGE, "…proxy_pass …")
PROXY_SETTINGS = Block(_PAGE, "[api]…proxies = …")

_PAGE = "operations/own-network.md"
FOUNDER_VARIABLES = Command(_PAGE, "export OUTCRY_EVM=…")
IMPORT_PAYER = Command(_PAGE, "echo … | outcry wallet import …")
INIT_FOUNDER = Command(_PAGE, "outcry init --name …")
NEW_FOUNDER_WALLET = Command(_PAGE, "outcry wallet new …")
NETWORK_FILE = Block(_PAGE, "…[[founders]]…")
STAKING_DAY = Command(_PAGE, "day_s = …")
STABLECOIN_TABLES = Block(_PAGE, '[[tokens]]…"USDC"…')
ESTIMATE_DEPLOYMENT = Command(_PAGE, "outcry settlement deploy network.toml … --dry-run")
DEPLOY = Command(_PAGE, "outcry settlement deploy network.toml … --gas-money 0.5")
CHECK_GENESIS = Command(_PAGE, "outcry settlement check genesis.json")
FOUNDER_DOCTOR = Command(_PAGE, "outcry doctor --config …")
RUN_FOUNDER = Command(_PAGE, "outcry node run …")
CHOOSE_NODE = Command(_PAGE, "export OUTCRY_NODE=…")
DEPOSIT_FOUNDER_STAKE = Command(_PAGE, "outcry wallet deposit XOM … --wallet …")
CHOOSE_WALLET = Command(_PAGE, "export OUTCRY_WALLET=…")
FOUNDER_STATUS = Command(_PAGE, "outcry validator status ann")

_PAGE = "operations/validating.md"
NEWCOMER_VARIABLES = Command(_PAGE, "export OUTCRY_NODE=…")
IMPORT_WALLET = Command(_PAGE, "outcry wallet import")
DEPOSIT_STAKE = Command(_PAGE, "outcry wallet deposit XOM …")
INIT_NEWCOMER = Command(_PAGE, "outcry validator init --name …")
RUN_NEWCOMER = Command(_PAGE, "outcry node run …")
NEWCOMER_DOCTOR = Command(_PAGE, "outcry doctor --config …")
REQUEST_JOIN = Command(_PAGE, "outcry validator request-join … --out join.json")
JOIN = Command(_PAGE, "outcry validator join --request join.json … --wait")
ADMIT = Command(_PAGE, "outcry vote validator …")

_PAGE = "operations/keys.md"
REQUEST_ROTATION = Command(_PAGE, "outcry validator request-rotation … --out rotation.json")
ROTATE = Command(_PAGE, "outcry validator rotate-keys --request rotation.json --wait")

ORACLE_STATUS = Command("operations/oracle.md", "outcry oracle status")

_PAGE = "trading/first-trade.md"
TRADER_VARIABLES = Command(_PAGE, "export OUTCRY_NODE=https:…")
NEW_WALLET = Command(_PAGE, "outcry wallet new")
DEPOSIT_DOLLARS = Command(_PAGE, "outcry wallet deposit USD 1000")
DEPOSIT_TOKENS = Command(_PAGE, "outcry wallet deposit XOM 10")
SELL = Command(_PAGE, "outcry order place XOM-USD sell 5 …")
BUY = Command(_PAGE, "outcry order place XOM-USD buy 5")
WITHDRAW = Command(_PAGE, "outcry withdraw USD 100 --receive")

_PAGE = "trading/chat.md"
SAY = Command(_PAGE, "outcry chat say XOM-USD …")
CHAT_HISTORY = Command(_PAGE, "outcry chat history XOM-USD")
