// The agreement of docs/internals/consensus.md (Jolteon, two-chain HotStuff) as a model that can be simulated.
//
// The whole network is one value, `World`; what a replica does with a message is a pure function
// from world to world; a step hands one message to some replicas, one after the other. So the
// model reads like the replica's handlers, and a trace of it can be done to real replicas.
//
// Validators in BYZANTINE have no state: their votes and timeouts exist as soon as somebody could
// want them, they propose whatever passes the checks, twice a round, and make any certificate
// that the signatures allow. The network may lose, delay, repeat and reorder everything.
module jolteon {
  const POWER: int -> int          // voting power by validator
  const BYZANTINE: Set[int]        // these sign anything
  const LEADERS: List[int]         // in turn, by round
  const ROUNDS_MAX: int            // nobody proposes or gives up beyond: keeps traces to the point
  const CONSECUTIVE: bool          // false: two-chain commit without looking at rounds
  const TIMEOUT_RECORDED: bool     // false: a timeout leaves last_voted_round alone
  const TC_HIGH_ENFORCED: bool     // false: a block may lie below the certificate its TC reports

  // ---- what is sent ----------------------------------------------------------------------

  type Qc = { round: int, block: int }
  type Tc = { round: int, high: Qc }                  // round 0: none
  // `path` are the ancestors, oldest first, without the genesis, which is block 0.
  type Block = { round: int, height: int, author: int, qc: Qc, tc: Tc, path: List[int] }
  type Vote = { voter: int, round: int, block: int }
  type Timeout = { voter: int, round: int, qc: Qc, tc: Tc }

  // ---- what a replica holds ----------------------------------------------------------------

  type Safety = { last_voted: int, one_chain: int, last_timeout: int, qc: Qc, tc: Tc }
  type Node = {
    safety: Safety,
    disk: Safety,                  // as of the last vote (also a repeated one), timeout or TC
    kept: Set[int],                // blocks in the journal: all that ever entered the tree
    proposed: int -> int,          // own proposals in the journal, by round
    tip: int,                      // the newest committed block; durable
    tree: Set[int],                // the tip and the blocks known above it
    orphans: Set[int],             // proposals whose parents are not known
    firsts: int -> int,            // the first proposal seen, by round
    votes: Set[Vote],              // at most one by voter and round
    timeouts: Set[Timeout],        // likewise
  }
  type World = {
    blocks: int -> Block,
    votes: Set[Vote],              // sent by honest validators
    timeouts: Set[Timeout],        // likewise
    tcs: Set[Tc],
    nodes: int -> Node,
    commits: Set[int],             // ever committed by an honest replica
    late_votes: Set[Vote],         // sent by somebody who had given up the round before
  }
  // What happened last, for whoever replays the trace; unused fields are 0 or empty.
  type Step = { kind: str, who: Set[int], block: int, voter: int, round: int, qc: Qc, tc: Tc }

  pure val GENESIS_QC: Qc = { round: 0, block: 0 }
  pure val NO_TC: Tc = { round: 0, high: GENESIS_QC }
  pure val GENESIS: Block =
    { round: 0, height: 0, author: -1, qc: GENESIS_QC, tc: NO_TC, path: List() }
  pure val FRESH: Safety =
    { last_voted: 0, one_chain: 0, last_timeout: 0, qc: GENESIS_QC, tc: NO_TC }

  pure val VALIDATORS = POWER.keys()
  pure val HONEST = VALIDATORS.exclude(BYZANTINE)
  pure val TOTAL = VALIDATORS.fold(0, (sum, v) => sum + POWER.get(v))
  pure def power(who: Set[int]): int = who.fold(0, (sum, v) => sum + POWER.get(v))
  pure def is_quorum(who: Set[int]): bool = 3 * power(who) > 2 * TOTAL
  pure def has_honest(who: Set[int]): bool = 3 * power(who) > TOTAL
  pure def leader(round: int): int = LEADERS[round % LEADERS.length()]

  pure def max(a: int, b: int): int = if (a > b) a else b
  pure def round_of(n: Node): int = max(n.safety.qc.round, n.safety.tc.round) + 1
  pure def gave_up(n: Node): bool = n.safety.last_timeout == round_of(n)
  pure def with_node(w: World, i: int, n: Node): World = { ...w, nodes: w.nodes.set(i, n) }
  pure def persist(n: Node): Node = { ...n, disk: n.safety }
  // In the order of their indexes, so that a replay can keep it.
  pure def in_turn(who: Set[int], w: World, handle: (World, int) => World): World =
    range(0, VALIDATORS.size()).foldl(w, (x, i) => if (who.contains(i)) handle(x, i) else x)

  // ---- certificates ------------------------------------------------------------------------

  pure def commit_by(w: World, i: int, qc: Qc): World = {
    val n = w.nodes.get(i)
    val child = w.blocks.get(qc.block)
    val parent = w.blocks.get(child.qc.block)
    val tip_height = w.blocks.get(n.tip).height
    if (n.tree.contains(qc.block) and n.tree.contains(child.qc.block)
        and parent.height > tip_height
        and (child.round == parent.round + 1 or not(CONSECUTIVE))) {
      val final = Set(child.qc.block).union(
        parent.path.foldl(Set(), (s, b) => s.union(Set(b))))
      { ...with_node(w, i, { ...n,
          tip: child.qc.block,
          tree: n.tree.filter(b =>
            w.blocks.get(b).height > parent.height or b == child.qc.block) }),
        commits: w.commits.union(final) }
    } else w
  }

  // Entering a round: what only concerned earlier ones is forgotten.
  pure def enter(n: Node): Node = {
    val r = round_of(n)
    { ...n,
      firsts: n.firsts.keys().filter(k => k >= r).mapBy(k => n.firsts.get(k)),
      timeouts: n.timeouts.filter(t => t.round >= r) }
  }

  pure def adopt(w: World, i: int, qc: Qc): World = {
    val n = w.nodes.get(i)
    if (qc.round <= n.safety.qc.round) w
    else commit_by(with_node(w, i, enter({ ...n, safety: { ...n.safety, qc: qc } })), i, qc)
  }

  // A timeout certificate is durable at once: a restart of everybody must not lose the round.
  pure def adopt_tc(w: World, i: int, tc: Tc): World =
    if (tc.round <= w.nodes.get(i).safety.tc.round) w
    else {
      val x = adopt(w, i, tc.high)
      val n = x.nodes.get(i)
      with_node(x, i, persist(enter({ ...n, safety: { ...n.safety, tc: tc } })))
    }

  // ---- votes -------------------------------------------------------------------------------

  pure def count_vote(w: World, i: int, v: Vote): World = {
    val n = w.nodes.get(i)
    if (n.votes.exists(o => o.voter == v.voter and o.round == v.round)) w
    else {
      val votes = n.votes.union(Set(v))
      val voters = votes.filter(o => o.block == v.block).map(o => o.voter)
      val x = with_node(w, i, { ...n, votes: votes })
      if (is_quorum(voters)) adopt(x, i, { round: v.round, block: v.block }) else x
    }
  }

  pure def on_vote(w: World, i: int, v: Vote): World =
    if (v.round <= w.nodes.get(i).safety.qc.round) w else count_vote(w, i, v)

  pure def may_vote(n: Node, b: Block): bool =
    b.round > n.safety.last_voted and or {
      b.round == b.qc.round + 1,
      b.round == b.tc.round + 1 and (b.qc.round >= b.tc.high.round or not(TC_HIGH_ENFORCED)),
    }

  pure def consider(w: World, i: int, id: int): World = {
    val n = w.nodes.get(i)
    val b = w.blocks.get(id)
    if (b.round == round_of(n) and n.tree.contains(id) and may_vote(n, b)) {
      val v = { voter: i, round: b.round, block: id }
      val safety = { ...n.safety,
        last_voted: b.round, one_chain: max(n.safety.one_chain, b.qc.round) }
      val late = w.timeouts.exists(t => t.voter == i and t.round >= b.round)
      val x = { ...w,
        votes: w.votes.union(Set(v)),
        late_votes: if (late) w.late_votes.union(Set(v)) else w.late_votes }
      count_vote(with_node(x, i, persist({ ...n, safety: safety })), i, v)
    } else w
  }

  // What enters the tree is durable at once: nobody has a gap below what it votes for.
  pure def keep(n: Node, id: int): Node =
    { ...n, tree: n.tree.union(Set(id)), kept: n.kept.union(Set(id)) }

  pure def insert(w: World, i: int, id: int): World =
    with_node(w, i, keep(w.nodes.get(i), id))

  pure def take(w: World, i: int, id: int): World = {
    val x = adopt(insert(w, i, id), i, w.blocks.get(id).qc)
    consider(commit_by(x, i, x.nodes.get(i).safety.qc), i, id)
  }

  pure def take_orphans(w: World, i: int): World = {
    val heights = w.nodes.get(i).orphans.map(b => w.blocks.get(b).height)
    val ids = range(1, w.blocks.keys().size())
    range(1, heights.fold(0, (a, b) => max(a, b)) + 1).foldl(w, (x, h) =>
      ids.foldl(x, (y, id) => {
        val n = y.nodes.get(i)
        val b = y.blocks.get(id)
        val stale = b.height <= y.blocks.get(n.tip).height
        if (b.height != h or not(n.orphans.contains(id))) y
        else if (not(stale) and not(n.tree.contains(b.qc.block))) y
        else {
          val z = with_node(y, i, { ...n, orphans: n.orphans.exclude(Set(id)) })
          if (stale or n.tree.contains(id)) z else take(z, i, id)
        }
      }))
  }

  // ---- proposals ---------------------------------------------------------------------------

  pure def is_valid(b: Block): bool = and {
    b.round > b.qc.round,
    (b.tc.round == 0) == (b.round == b.qc.round + 1),
    b.tc.round != 0 implies and {
      b.round == b.tc.round + 1,
      b.qc.round >= b.tc.high.round or not(TC_HIGH_ENFORCED),
    },
  }

  // The vote for a block that comes a second time is sent again, with its journal entry; one that
  // came back by a restart is judged now.
  pure def vote_again(w: World, i: int, id: int): World = {
    val n = w.nodes.get(i)
    val voted = w.votes.exists(v => v.voter == i and v.block == id and v.round == round_of(n))
    if (voted) with_node(w, i, persist(n)) else consider(w, i, id)
  }

  // A block came before its parent of the current round. Its certificate waits with it, or the
  // parent would get no vote.
  pure def has_overtaken(n: Node, b: Block): bool =
    b.tc.round == 0 and b.qc.round == round_of(n) and not(n.tree.contains(b.qc.block))

  // Of past rounds only the block of the highest certificate is still of use.
  pure def on_proposal(w: World, i: int, id: int): World = {
    val b = w.blocks.get(id)
    val before = w.nodes.get(i)
    if (b.height <= w.blocks.get(before.tip).height) w
    else if (before.tree.contains(id)) vote_again(w, i, id)
    else if (before.orphans.contains(id)) w
    else {
      val x = if (has_overtaken(before, b)) w else adopt_tc(adopt(w, i, b.qc), i, b.tc)
      val n = x.nodes.get(i)
      val is_certified = n.safety.qc.block == id
      val is_second = n.firsts.keys().contains(b.round) and n.firsts.get(b.round) != id
      if (not(is_certified) and (b.round < round_of(n) or is_second)) x
      else {
        val noted = if (is_certified) n else { ...n, firsts: n.firsts.put(b.round, id) }
        if (n.tree.contains(b.qc.block)) take_orphans(take(with_node(x, i, noted), i, id), i)
        else with_node(x, i, { ...noted, orphans: n.orphans.union(Set(id)) })
      }
    }
  }

  // The next block of whoever leads `round`; its id is the number of blocks so far.
  pure def block_on(w: World, author: int, round: int, qc: Qc, tc: Tc): Block = {
    val parent = w.blocks.get(qc.block)
    { round: round, height: parent.height + 1, author: author, qc: qc, tc: tc,
      path: if (qc.block == 0) List() else parent.path.append(qc.block) }
  }

  pure def may_propose(n: Node, i: int): bool = and {
    leader(round_of(n)) == i,
    round_of(n) <= ROUNDS_MAX,
    not(n.proposed.keys().contains(round_of(n))),
    n.tree.contains(n.safety.qc.block),
  }

  pure def propose(w: World, i: int): World = {
    val n = w.nodes.get(i)
    val r = round_of(n)
    val id = w.blocks.keys().size()
    val tc = if (r != n.safety.qc.round + 1) n.safety.tc else NO_TC
    val x = { ...w, blocks: w.blocks.put(id, block_on(w, i, r, n.safety.qc, tc)) }
    val m = { ...n,
      proposed: n.proposed.put(r, id),
      firsts: if (n.firsts.keys().contains(r)) n.firsts else n.firsts.put(r, id) }
    consider(with_node(x, i, keep(m, id)), i, id)
  }

  // ---- timeouts ----------------------------------------------------------------------------

  pure def may_give_up(n: Node): bool = and {
    not(gave_up(n)),
    round_of(n) >= n.safety.last_voted,
    n.safety.qc.round >= n.safety.one_chain,
  }

  // A validator's timeout counts with the highest certificate that it reported.
  pure def note(n: Node, t: Timeout): Node = {
    val same = n.timeouts.filter(o => o.voter == t.voter and o.round == t.round)
    if (same.exists(o => o.qc.round >= t.qc.round)) n
    else { ...n, timeouts: n.timeouts.exclude(same).union(Set(t)) }
  }

  pure def voters_leaving(n: Node): Set[int] =
    n.timeouts.filter(t => t.round == round_of(n)).map(t => t.voter)

  pure def certify_timeouts(w: World, i: int): World = {
    val n = w.nodes.get(i)
    if (not(is_quorum(voters_leaving(n)))) w
    else {
      val qcs = n.timeouts.filter(t => t.round == round_of(n)).map(t => t.qc)
      val high = qcs.fold(GENESIS_QC, (a, b) => if (b.round > a.round) b else a)
      val tc = { round: round_of(n), high: high }
      adopt_tc({ ...w, tcs: w.tcs.union(Set(tc)) }, i, tc)
    }
  }

  pure def give_up(w: World, i: int): World = {
    val n = w.nodes.get(i)
    if (not(may_give_up(n))) w
    else {
      val r = round_of(n)
      val t = { voter: i, round: r, qc: n.safety.qc, tc: n.safety.tc }
      val safety = { ...n.safety,
        last_timeout: r, last_voted: if (TIMEOUT_RECORDED) r else n.safety.last_voted }
      val m = note(persist({ ...n, safety: safety }), t)
      certify_timeouts(with_node({ ...w, timeouts: w.timeouts.union(Set(t)) }, i, m), i)
    }
  }

  pure def on_timeout(w: World, i: int, t: Timeout): World = {
    val before = w.nodes.get(i)
    if (t.round < round_of(before) or before.timeouts.contains(t)) w
    else {
      val x = adopt(adopt_tc(w, i, t.tc), i, t.qc)
      val n = note(x.nodes.get(i), t)
      val y = with_node(x, i, n)
      if (t.round != round_of(n)) y
      else if (is_quorum(voters_leaving(n))) certify_timeouts(y, i)
      else if (has_honest(voters_leaving(n))) give_up(y, i)   // one of them is honest: join
      else y
    }
  }

  // ---- catching up and starting again ------------------------------------------------------

  pure def chain_to(w: World, id: int): List[int] =
    if (id == 0) List() else w.blocks.get(id).path.append(id)

  // A certificate, and the blocks up to the one that it certifies: each certified by the next
  // one, because anything else is refused. So is what does not follow any block that is known.
  pure def on_chain(w: World, i: int, qc: Qc): World = {
    val before = w.nodes.get(i)
    val chain = chain_to(w, qc.block)
    val fresh = chain.select(id => not(before.tree.contains(id))
      and w.blocks.get(id).height > w.blocks.get(before.tip).height)
    val follows = if (fresh.length() == 0) true
      else before.tree.contains(w.blocks.get(fresh[0]).qc.block)
    if (not(follows)) w
    else {
      val x = chain.foldl(w, (y, id) => {
        val n = y.nodes.get(i)
        val b = y.blocks.get(id)
        if (b.height <= y.blocks.get(n.tip).height or n.tree.contains(id)) y
        else adopt_tc(commit_by(adopt(insert(y, i, id), i, b.qc), i, b.qc), i, b.tc)
      })
      val y = adopt(x, i, qc)
      take_orphans(commit_by(y, i, y.nodes.get(i).safety.qc), i)
    }
  }

  // What a peer shows: its highest certificate if the block is in its tree, otherwise the highest
  // one that the blocks of its tree carry for a block of its tree.
  pure def certified_tip(w: World, n: Node): Qc =
    if (n.tree.contains(n.safety.qc.block)) n.safety.qc
    else n.tree.map(b => w.blocks.get(b).qc).filter(qc => n.tree.contains(qc.block))
      .fold(GENESIS_QC, (a, b) => if (b.round > a.round) b else a)

  pure def raise(s: Safety, b: Block): Safety = { ...s,
    qc: if (b.qc.round > s.qc.round) b.qc else s.qc,
    tc: if (b.tc.round > s.tc.round) b.tc else s.tc }

  // Only what was durable is left: committed blocks, the journal's record and blocks.
  pure def restart(w: World, i: int): World = {
    val n = w.nodes.get(i)
    val stored = chain_to(w, n.tip).foldl(n.disk, (s, id) => raise(s, w.blocks.get(id)))
    val bare = { ...n, safety: stored, tree: Set(n.tip), orphans: Set(), firsts: Map(),
      votes: Set(), timeouts: Set() }
    val m = range(1, w.blocks.keys().size()).foldl(bare, (o, id) => {
      val b = w.blocks.get(id)
      if (not(n.kept.contains(id)) or not(o.tree.contains(b.qc.block))) o
      else { ...o, tree: o.tree.union(Set(id)), safety: raise(o.safety, b) }
    })
    val own = w.timeouts.filter(t => t.voter == i and t.round == round_of(m) and gave_up(m))
    w.votes.filter(v => v.voter == i and v.round == round_of(m))
      .fold(with_node(w, i, { ...m, timeouts: own }), (x, v) => count_vote(x, i, v))
  }

  // ---- what Byzantine validators can make --------------------------------------------------

  // Blocks that a quorum voted for, when every Byzantine validator votes for everything.
  pure def certified(w: World): Set[int] = w.blocks.keys().filter(id =>
    id == 0 or is_quorum(
      w.votes.filter(v => v.block == id).map(v => v.voter).union(BYZANTINE)))
  pure def qc_of(w: World, id: int): Qc = { round: w.blocks.get(id).round, block: id }

  // Certificates of a round that some quorum's timeouts allow; Byzantine ones report nothing.
  pure def possible_tcs(w: World, round: int): Set[Tc] = {
    val sent = w.timeouts.filter(t => t.round == round)
    sent.map(t => t.qc).filter(high => is_quorum(
      sent.filter(t => t.qc.round <= high.round).map(t => t.voter).union(BYZANTINE)))
      .map(high => { round: round, high: high })
  }

  pure def byzantine_blocks(w: World): Set[Block] = {
    val qcs = certified(w).map(id => qc_of(w, id))
    val direct = qcs.map(qc => block_on(w, leader(qc.round + 1), qc.round + 1, qc, NO_TC))
    val later = tuples(qcs, w.tcs).map(((qc, tc)) =>
      block_on(w, leader(tc.round + 1), tc.round + 1, qc, tc))
    direct.union(later).filter(b => and {
      BYZANTINE.contains(b.author),
      b.round <= ROUNDS_MAX,
      is_valid(b),
      HONEST.exists(i => b.round >= round_of(w.nodes.get(i))),   // else nobody would look at it
      w.blocks.keys().filter(id => w.blocks.get(id).round == b.round).size() < 2,
    })
  }

  // ---- steps -------------------------------------------------------------------------------

  var world: World
  var step_taken: Step

  pure val QUIET: Step =
    { kind: "init", who: Set(), block: 0, voter: 0, round: 0, qc: GENESIS_QC, tc: NO_TC }

  // A step that changes nothing is left out: traces would be full of them.
  action become(w: World, s: Step): bool = all { w != world, world' = w, step_taken' = s }

  action init = all { world' = {
    blocks: Map(0 -> GENESIS), votes: Set(), timeouts: Set(), tcs: Set(),
    nodes: HONEST.mapBy(_ => {
      safety: FRESH, disk: FRESH, kept: Set(), proposed: Map(), tip: 0, tree: Set(0),
      orphans: Set(), firsts: Map(), votes: Set(), timeouts: Set() }),
    commits: Set(), late_votes: Set(),
  }, step_taken' = QUIET }

  pure val SOME = HONEST.powerset().exclude(Set(Set()))

  action proposing = {
    nondet i = HONEST.filter(v => may_propose(world.nodes.get(v), v)).oneOf()
    become(propose(world, i), { ...QUIET, kind: "propose", who: Set(i),
      block: world.blocks.keys().size(), round: round_of(world.nodes.get(i)) })
  }

  action lying = {
    nondet b = byzantine_blocks(world).oneOf()
    val id = world.blocks.keys().size()
    become({ ...world, blocks: world.blocks.put(id, b) },
      { ...QUIET, kind: "byzantine", block: id, voter: b.author })
  }

  // The second proposal of a leader is refused; one that would bring a new timeout certificate
  // is left out, because the rules do not say whether that one is kept.
  pure def is_clear(w: World, i: int, id: int): bool = {
    val n = w.nodes.get(i)
    val b = w.blocks.get(id)
    n.firsts.keys().contains(b.round) and n.firsts.get(b.round) != id
      implies b.tc.round <= n.safety.tc.round
  }

  // A proposal that somebody could take: of a present or later round, or certified.
  action proposal_arrives = {
    nondet id = world.blocks.keys().exclude(Set(0)).filter(id => HONEST.exists(i =>
      world.blocks.get(id).round >= round_of(world.nodes.get(i))
        or world.nodes.get(i).safety.qc.block == id)).oneOf()
    nondet who = SOME.oneOf()
    all {
      who.forall(i => is_clear(world, i, id)),
      become(in_turn(who, world, (w, i) => on_proposal(w, i, id)),
        { ...QUIET, kind: "proposal", who: who, block: id }),
    }
  }

  action vote_arrives = {
    nondet id = world.blocks.keys().exclude(Set(0)).oneOf()
    val round = world.blocks.get(id).round
    nondet voter = world.votes.filter(v => v.block == id).map(v => v.voter)
      .union(BYZANTINE).oneOf()
    nondet who = SOME.oneOf()
    val v = { voter: voter, round: round, block: id }
    become(in_turn(who, world, (w, i) => on_vote(w, i, v)),
      { ...QUIET, kind: "vote", who: who, block: id, voter: voter, round: round })
  }

  // Alone: from who completed it, or to who gives up a round that is over.
  action certificate_arrives = {
    nondet id = certified(world).exclude(Set(0)).oneOf()
    nondet who = SOME.oneOf()
    val qc = qc_of(world, id)
    become(in_turn(who, world, (w, i) => adopt(w, i, qc)),
      { ...QUIET, kind: "certificate", who: who, qc: qc })
  }

  action timer_fires = {
    nondet who = SOME.oneOf()
    all {
      who.forall(i => may_give_up(world.nodes.get(i))
        and round_of(world.nodes.get(i)) <= ROUNDS_MAX),
      become(in_turn(who, world, give_up), { ...QUIET, kind: "timer", who: who }),
    }
  }

  action timeout_arrives = {
    nondet t = world.timeouts.oneOf()
    nondet who = SOME.oneOf()
    become(in_turn(who, world, (w, i) => on_timeout(w, i, t)),
      { ...QUIET, kind: "timeout", who: who, voter: t.voter, round: t.round, qc: t.qc, tc: t.tc })
  }

  action byzantine_timeout_arrives = {
    nondet voter = BYZANTINE.oneOf()
    nondet id = certified(world).oneOf()
    nondet round = HONEST.map(i => round_of(world.nodes.get(i))).oneOf()
    nondet who = SOME.oneOf()
    val qc = qc_of(world, id)
    val t = { voter: voter, round: round, qc: qc, tc: NO_TC }
    all {
      qc.round < round,
      become(in_turn(who, world, (w, i) => on_timeout(w, i, t)),
        { ...QUIET, kind: "timeout", who: who, voter: voter, round: round, qc: qc }),
    }
  }

  action timeout_certificate_arrives = {
    val rounds = world.timeouts.map(t => t.round)
    nondet tc = rounds.map(r => possible_tcs(world, r)).flatten().union(world.tcs).oneOf()
    nondet who = SOME.oneOf()
    val known = { ...world, tcs: world.tcs.union(Set(tc)) }
    become(in_turn(who, known, (w, i) => adopt_tc(w, i, tc)),
      { ...QUIET, kind: "timeout_certificate", who: who, tc: tc })
  }

  action chain_arrives = {
    nondet peer = HONEST.oneOf()
    nondet i = HONEST.exclude(Set(peer)).oneOf()
    become(on_chain(world, i, certified_tip(world, world.nodes.get(peer))),
      { ...QUIET, kind: "chain", who: Set(i), voter: peer })
  }

  action restarting = {
    nondet who = SOME.oneOf()
    become(in_turn(who, world, restart), { ...QUIET, kind: "restart", who: who })
  }

  // What drives rounds on is named more often than what disturbs them.
  action step = any {
    proposing, proposing, proposing, lying, lying,
    proposal_arrives, proposal_arrives, proposal_arrives, proposal_arrives,
    certificate_arrives, certificate_arrives, vote_arrives, vote_arrives,
    timer_fires, timeout_arrives, byzantine_timeout_arrives,
    timeout_certificate_arrives, timeout_certificate_arrives,
    chain_arrives, restarting,
  }

  // The same messages in larger strides, for simulations that look for violations in the depth:
  // some get a block with all that it stands on and vote, some learn of the certificate.
  pure def drive(w: World, id: int, who: Set[int], learners: Set[int]): World = {
    val b = w.blocks.get(id)
    val voted = in_turn(who, w, (x, i) =>
      on_proposal(on_chain(x, i, b.qc), i, id))
    if (not(certified(voted).contains(id))) voted
    else in_turn(learners, voted, (x, i) => on_chain(x, i, qc_of(x, id)))
  }

  action honest_round = {
    nondet i = HONEST.filter(v => may_propose(world.nodes.get(v), v)).oneOf()
    nondet who = SOME.oneOf()
    nondet learners = SOME.oneOf()
    val id = world.blocks.keys().size()
    become(drive(propose(world, i), id, who, learners),
      { ...QUIET, kind: "honest_round", who: who, block: id })
  }

  action byzantine_round = {
    nondet b = byzantine_blocks(world).oneOf()
    nondet who = SOME.oneOf()
    nondet learners = SOME.oneOf()
    val id = world.blocks.keys().size()
    become(drive({ ...world, blocks: world.blocks.put(id, b) }, id, who, learners),
      { ...QUIET, kind: "byzantine_round", who: who, block: id })
  }

  // Some give their round up, and all learn of some certificate of that.
  action leaving = {
    nondet who = SOME.oneOf()
    val left = in_turn(who.filter(i => round_of(world.nodes.get(i)) <= ROUNDS_MAX), world, give_up)
    val rounds = HONEST.map(i => round_of(world.nodes.get(i)))
    nondet tc = rounds.map(r => possible_tcs(left, r)).flatten().oneOf()
    val known = { ...left, tcs: left.tcs.union(Set(tc)) }
    become(in_turn(HONEST, known, (w, i) => adopt_tc(w, i, tc)),
      { ...QUIET, kind: "leaving", who: who, tc: tc })
  }

  // A round that at most one validator misses, at most one sees certified, and all leave.
  action abandoned_round = {
    pure val at_most_one = Set(Set()).union(HONEST.map(i => Set(i)))
    nondet b = byzantine_blocks(world).oneOf()
    nondet absent = at_most_one.oneOf()
    nondet learner = at_most_one.oneOf()
    val id = world.blocks.keys().size()
    val driven = drive(
      { ...world, blocks: world.blocks.put(id, b) }, id, HONEST.exclude(absent), learner)
    val staying = HONEST.filter(i => round_of(driven.nodes.get(i)) == b.round)
    val left = in_turn(staying, driven, give_up)
    nondet tc = possible_tcs(left, b.round).oneOf()
    become(in_turn(HONEST, { ...left, tcs: left.tcs.union(Set(tc)) }, (w, i) => adopt_tc(w, i, tc)),
      { ...QUIET, kind: "abandoned_round", block: id, tc: tc })
  }

  action stride = any { honest_round, byzantine_round, byzantine_round, leaving }

  // ---- what must always hold ----------------------------------------------------------------

  val agreement = world.commits.forall(a => world.commits.forall(b =>
    world.blocks.get(a).height == world.blocks.get(b).height implies a == b))

  val one_vote_a_round = world.votes.forall(a => world.votes.forall(b =>
    a.voter == b.voter and a.round == b.round implies a.block == b.block))

  val no_vote_after_timeout = world.late_votes == Set()

  // A timeout never claims less than the certificate in a block voted for before.
  val timeouts_are_truthful = world.timeouts.forall(t => world.votes.forall(v =>
    v.voter == t.voter and v.round <= t.round
      implies world.blocks.get(v.block).qc.round <= t.qc.round))

  // No replica relied on a higher certificate, when it voted, than the highest that it knows.
  val one_chain_is_certified = HONEST.forall(i =>
    world.nodes.get(i).safety.one_chain <= world.nodes.get(i).safety.qc.round)

  val one_certificate_a_round = certified(world).forall(a => certified(world).forall(b =>
    world.blocks.get(a).round == world.blocks.get(b).round implies a == b))

  // What was signed is on disk.
  val signatures_are_durable = HONEST.forall(i => {
    val disk = world.nodes.get(i).disk
    and {
      world.votes.forall(v => v.voter == i implies v.round <= disk.last_voted),
      world.timeouts.forall(t => t.voter == i implies t.round <= disk.last_timeout),
    }
  })

  // Everybody can show others all that it committed: the certificate of its tip, or a higher one.
  val tips_can_be_shown = HONEST.forall(i => {
    val n = world.nodes.get(i)
    chain_to(world, certified_tip(world, n).block).select(id => id == n.tip).length()
      == (if (n.tip == 0) 0 else 1)
  })

  // ---- that simulations get anywhere --------------------------------------------------------

  val somebody_committed = world.commits != Set()
  val committed_beyond_a_timeout = world.commits.exists(id => world.blocks.get(id).tc.round > 0)
  val certified_in_two_branches = certified(world).exists(a => certified(world).exists(b =>
    a != b and world.blocks.get(a).height == world.blocks.get(b).height))
}
