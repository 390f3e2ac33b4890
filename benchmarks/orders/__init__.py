"""How soon sealed orders are executed, how many in a second, and what a validator needs for that.

    python -m benchmarks.orders mirror-1000 --seconds 5
    python -m benchmarks.orders --aged --against 311628b

`scenarios` lists the loads, and `run` measures one.

A new network has a devnet's settings and 100 accounts. After 2 s of warming up, the load lasts 30
s, in which an epoch ends. `five-many` has 2,000 accounts, and epochs of an hour. Nodes are
unchanged, except that they do not search for a snapshot.

- A request leaves at a random instant of each 20 ms, with all envelopes of that time; if these are
  too many for one, several leave together. Clients that send a request for each envelope cost a
  node more. While 3,000 envelopes are under way (1,000 in `five-most` and `five-many`), those that
  are due are withheld and counted.
- Latency lasts from when a request was due until a validator's stream tells of the execution.
- Processor time and memory are those of all processes of a validator; shared pages count once. The
  times for a block and for an envelope both divide the whole, so read the first at a low rate and
  the second at a high one.
- Idle disk is the growth of the bytes in use over 20 s, scaled to a day, without ends of epochs.
- The commit in `--against` is compiled once, and runs its own benchmark on the installed packages,
  without the settings of `--set`. The releases take turns, and the table has their medians.

With `--aged`, epochs last an hour, as an operator's do, because each one begins with a snapshot and
a full rollup block whose cost grows with the state. The load waits until those are done. It has 100
further accounts, since the generated ones have too little money for a maker's allowance, and trades
inside the generated spread. Nodes keep the generated history, so new rows go into large tables;
with `--set 'storage.keep="20000 heights"'` they prune it instead.
"""
