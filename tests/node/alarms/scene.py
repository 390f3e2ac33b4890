"""A third vault on the embedded chain, thieves with all voters' keys, and validators that watch."""

from contextlib import ExitStack, closing

from msgspec import structs

from outcry import settlement
from outcry.exchange.types.network import TokenContract
from outcry.node.alarms.raising import CATCH_UP_TURNS, TURN_S_MAX, TURNS
from outcry.node.alarms.records import Records
from outcry.node.alarms.watchdog import Watchdog
from outcry.node.config import load_config
from outcry.node.creation import write_config
from outcry.node.execution.marks import tree_mark
from outcry.node.genesis.document import save_genesis
from outcry.node.tables import feature_tables
from outcry.primitives.evm.guard import pack_stakers
from outcry.primitives.ipfs.cid import cid_of
from outcry.settlement.deploying.preparation import GuardPlan
from outcry.settlement.signing import LocalKey
from outcry.storage import BlockRow, ChainRecord, Index
from tests.client.single_node import CHAIN_ID, GAS_WEI, PLANS
from tests.node.settlement.test_anchor import SIGNERS, stated, steal
from tests.node.signing_house import GENESIS, rollup, root_of
from tests.settlement.guard.bench import WINDOW_S, Validators

DAY_S = 86_400
STAKES = (6, 6, 6, 20, 62)  # it takes two of the first three to extend, and four to confirm
FORGED = {"balance_root": b"?" * 32}


class Scene(ExitStack):
    """`root` is that of another first tree, and `plan` changes the `GuardPlan`."""

    def __init__(self, url, folder, root=None, **plan):
        super().__init__()
        self.url, self.folder, self.validators = url, folder, Validators(STAKES)
        self.deployer = self.enter_context(settlement.Deployer(url, settlement.dev_key(0)))
        guard = GuardPlan(root or self.validators.tree.root, {}, **plan)
        times = {"window_s": WINDOW_S, "silence_s": 7 * DAY_S, "deadline_s": DAY_S}
        self.vault = self.deployer.deploy(SIGNERS, PLANS, version=3, guard=guard, **times)
        self.genesis = structs.replace(
            GENESIS,
            exchange=structs.replace(GENESIS.exchange, chain_id=CHAIN_ID),
            vault=self.vault.vault_bytes,
            vault_block=self.vault.block,
            contracts=[TokenContract(one.address_bytes, one.scale) for one in self.vault.tokens],
        )
        self.chain = self.connect(settlement.dev_key(1))

    def connect(self, secret):
        chain = settlement.Chain([self.url], self.vault, key=secret, is_thrifty=True)
        return self.enter_context(closing(chain))

    def watchers(self, *computed):
        """The first validators, which have computed so many rollup blocks each."""
        keys = self.validators.alarm_keys[: len(computed)]
        self.deployer.send_gas([key.address for key in keys], GAS_WEI)
        return [Watcher(self, key, count) for key, count in zip(keys, computed, strict=True)]

    async def commit(self, *numbers, parts=None, **changed):
        statements = [stated(self.genesis.vault, one, one, **changed) for one in numbers]
        await steal(self.chain, *statements, parts=parts)

    async def skip(self, seconds):
        def advance(web3):
            web3.provider.make_request("evm_increaseTime", [seconds])
            web3.provider.make_request("evm_mine", [])

        await self.chain.inspect(advance)

    async def watch(self, watchers, rounds=1):
        """Let each look, and again once all turns have come; return the extended numbers."""
        for _ in range(rounds):
            for pause_s in (0, (TURNS + CATCH_UP_TURNS) * TURN_S_MAX):
                await self.skip(pause_s)
                for watcher in watchers:
                    await watcher.dog.look()
        state = await self.chain.guard_state()
        numbers = range(1, (await state.last()).number + 1)
        return [number for number in numbers if await state.is_extended(number)]


class Watcher:
    """The files and the watchdog of one validator."""

    def __init__(self, scene, key, computed):
        self.scene, self.key = scene, key
        self.path = scene.folder / key.address.hex() / "node.toml"
        self.data = self.path.parent / "data"
        self.data.mkdir(parents=True)
        write_config(self.path, {"node.name": "v0", "evm.endpoints": [scene.url]})
        save_genesis(self.path.parent / "genesis.json", scene.genesis)
        self.config = load_config(self.path)
        network = scene.genesis.network_id()
        index = Index.open(self.config.index_path, network, tables=feature_tables())
        self.index = scene.enter_context(closing(index))
        self.compute(*range(1, computed + 1))
        self.store_tree(scene.validators.tree)
        self.restart()

    def store_tree(self, tree):
        self.index.record_marks([tree_mark(tree.root, pack_stakers(tree.stakers))])

    def restart(self, payer=None):
        """Begin anew, with `payer` as the present EVM key."""
        secrets = [key.secret for key in (payer, self.key) if key]
        records = Records(self.scene.genesis, self.config.index_path, self.data)
        self.dog = Watchdog(self.scene.connect(secrets[0]), records, [*map(LocalKey, secrets)])

    def compute(self, *numbers, time_ms=0, **changed):
        for number in numbers:
            names = [cid_of(b"%d %d" % (number, kind)) for kind in range(2)]
            block = BlockRow(number, *names, time_ms + number, root_of(number))
            row = rollup(number, number)._replace(**changed)
            self.index.record_block(ChainRecord(block, rollups=[row]))
