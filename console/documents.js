// The types of the node's JSON documents, as far as the console reads them. /openapi.json has the full schemas.
// Only tsc reads this file. The node does not serve it, so it must contain no code.

/**
 * @typedef {object} Member
 * @property {string} name
 * @property {string} state up, down, joining or leaving
 * @property {string} rack
 * @property {string?} [site]
 * @property {string?} [host]
 * @property {number} share of all copies, from 0 to 1
 * @property {number?} keys
 * @property {number?} bytes
 * @property {number?} hints
 * @property {number?} lag_s
 * @property {number?} skew_s
 * @property {number?} incomplete_partitions
 * @property {number?} [down_seconds]
 * @property {string?} version
 * @property {string?} [peer] its address for other nodes
 * @property {string?} [client] its address for clients
 * @property {boolean} stale The member does not answer, and its figures are the last that it reported.
 * @property {boolean} [cut_off] The member is running, but it and this node can't reach each other.
 */

/**
 * @typedef {object} Health
 * @property {boolean} healthy
 * @property {string} node
 * @property {string} summary
 * @property {string[]} reasons
 * @property {string[]} warnings
 * @property {number[]} [unavailable_partitions]
 * @property {{one: string, other: string}[]} [cut_links] running members that can't reach each other
 */

/**
 * @typedef {object} Site
 * @property {string} name
 * @property {string} state serving, degraded, joining, leaving, unreachable or lost
 * @property {boolean} own The page's node is in it.
 * @property {number} replicas
 * @property {number} nodes
 * @property {number} nodes_up
 * @property {number?} round_trip_s
 * @property {number?} lag_s
 */

/**
 * @typedef {object} Status
 * @property {number} epoch
 * @property {number} lineage
 * @property {string?} cluster_id
 * @property {Member[]} members
 * @property {string} stage none, planned, begun or switched
 * @property {string[]} steps
 * @property {string[]} waiting
 * @property {Health?} health
 * @property {Site[]} [sites]
 */

/**
 * @typedef {object} Ring
 * @property {number} epoch
 * @property {number} replicas
 * @property {number} partitions a power of two
 * @property {string[]} owners the first owner of each partition in the oldest site
 * @property {{name: string, replicas: number, owners?: string[]}[]} [sites]
 * @property {number[]} [moving_partitions]
 */

/**
 * @typedef {object} LagPair
 * @property {string} from
 * @property {string} to
 * @property {number?} lag_s how long `to` has lacked a known write of `from`
 * @property {number?} compared_s
 * @property {number} behind writes of `from` that `to` is not known to have
 * @property {string?} problem
 */

/**
 * @typedef {object} Lag
 * @property {LagPair[]} pairs
 * @property {number} [omitted] pairs that have no lag and no problem, and are left out in a large cluster
 * @property {number} [omitted_unconfirmed] those of them that are behind or have not been compared
 * @property {string[]} unreachable
 */

/** @typedef {{for: string, held_by: string, hints: number, bytes: number, waiting_s: number?}} HintPair */
/** @typedef {{hints: number, bytes: number, peers: HintPair[], unreachable: string[]}} Hints */

/**
 * @typedef {object} Transfer
 * @property {string} from
 * @property {string} to
 * @property {number} partitions
 * @property {number} partitions_done
 * @property {number?} [seconds_left] of all transfers to this member
 * @property {number} bytes
 * @property {number} seconds since it began
 */

/**
 * @typedef {object} IndexProgress
 * @property {string} bucket
 * @property {string} index
 * @property {boolean} ready
 * @property {number} share_done of the build, from 0 to 1
 * @property {number} keys
 * @property {number} skipped
 * @property {string?} skipped_example
 * @property {string?} [failure] why the build keeps failing
 */

/**
 * @typedef {object} Receiver
 * @property {string} name
 * @property {number} taken_in bytes in the last second
 * @property {string?} paused
 * @property {number} to_take_over
 * @property {number} to_refill
 * @property {number} taken_over
 * @property {Transfer[]} transfers
 * @property {IndexProgress[]} [indexes]
 */

/** @typedef {{members: Receiver[], unreachable: string[]}} Transfers */

/**
 * @typedef {object} Task
 * @property {string} kind
 * @property {string?} subject
 * @property {string} state
 * @property {number} share_done
 * @property {number} bytes_per_second
 * @property {number?} seconds_left
 */

/** @typedef {{members: {name: string, paused_seconds: number, tasks: Task[]}[], unreachable: string[]}} Tasks */

/**
 * @typedef {object} Plan
 * @property {{from: string, to: string, partitions: number, bytes: number}[]} moves
 * @property {number} seconds
 * @property {string[]} rack_violations
 * @property {string[]} warnings
 * @property {string[]} not_ready
 */

/**
 * @typedef {object} Sample
 * @property {number} time_ms
 * @property {number} requests_per_s
 * @property {number} errors_per_s
 * @property {number?} p50_us
 * @property {number?} p99_us
 */

/**
 * @typedef {object} History
 * @property {number} interval_s
 * @property {Sample[]} samples oldest first
 * @property {{name: string, disk_free_bytes: number?, disk_reserve_bytes: number?}[]} members
 * @property {string[]} unreachable
 */

/**
 * @typedef {object} Version
 * @property {string} value_b64
 * @property {string} dot
 * @property {boolean} tombstone
 * @property {string} time
 * @property {string} [expires_at]
 * @property {string} source
 */

/**
 * @typedef {object} Replica
 * @property {string} node
 * @property {string} rack
 * @property {string} [site]
 * @property {boolean} alive
 * @property {Version[]} versions
 * @property {string} [hint_for]
 * @property {boolean} [whole]
 * @property {string[]} [blocked_by]
 */

/**
 * @typedef {object} Explanation
 * @property {string} key_b64
 * @property {string} token
 * @property {number} partition
 * @property {number} epoch
 * @property {Replica[]} replicas
 * @property {string[]} would_answer for R = 1, 2 and so on
 */

/**
 * @typedef {object} HotKey
 * @property {string} key_b64
 * @property {string} bucket
 * @property {number} share
 * @property {number} gets
 * @property {number} writes
 * @property {string[]} owners
 * @property {string} remedy
 * @property {string} advice
 */

/** @typedef {{keys: HotKey[], requests: number, seconds: number, unreachable: string[]}} HotKeys */

/**
 * @typedef {object} Bucket
 * @property {string} name empty for the default bucket
 * @property {string} conflict siblings, lww or consistent
 * @property {string} [scope] global or local
 * @property {number} r 0 means a majority
 * @property {number} w
 * @property {number} ttl_ms 0 means that values don't expire
 * @property {number} max_bytes 0 means no limit
 * @property {string} [separator_b64] Only an ordered bucket has it.
 * @property {Record<string, string[]>} [indexes] the fields of each, such as "status" or "created:number"
 */

/**
 * @typedef {object} BucketUsage
 * @property {string} name
 * @property {number?} keys
 * @property {number?} bytes
 * @property {number?} reads_per_s
 * @property {number?} writes_per_s
 * @property {number?} errors_per_s
 */

/**
 * @typedef {object} Usage
 * @property {BucketUsage[]} buckets
 * @property {boolean} estimated Keys and bytes are extrapolated from some of the partitions.
 * @property {string[]} unreachable
 * @property {string[]} counting members that have no count yet
 */

/**
 * @typedef {object} Peer
 * @property {string} name
 * @property {boolean} up
 * @property {boolean} cut_off
 * @property {number?} round_trip_us
 * @property {number} hints
 * @property {number?} lag_seconds
 */

/** @typedef {{time_ms: number, level: string, source: string, message: string, count: number}} Warning */

/**
 * @typedef {object} SlowRequest
 * @property {number} time_ms
 * @property {number} bytes
 * @property {number} total_us
 * @property {number} queue_us
 * @property {number} forward_us
 * @property {number} read_us
 * @property {number} write_us
 * @property {string} node
 * @property {string} port
 * @property {string} client
 * @property {string} operation
 * @property {string} bucket
 * @property {string} [key_b64]
 * @property {string} code
 * @property {string?} address
 * @property {string?} last_owner
 * @property {string?} reason
 * @property {boolean} key_hidden
 * @property {boolean} failed
 */

/** @typedef {{name: string, slow: number, failed: number}} SlowCount */

/**
 * @typedef {object} SlowRequests
 * @property {SlowRequest[]} requests newest first
 * @property {number} omitted
 * @property {SlowCount[]} clients
 * @property {SlowCount[]} buckets
 * @property {string[]} unreachable
 */

/**
 * @typedef {{uptime_seconds: number, cpu_seconds: number, memory_bytes: number, http: string?, resp: string?}} Process
 */

/**
 * @typedef {object} NodeReport
 * @property {number} interval_s
 * @property {Sample[]} samples
 * @property {{free_bytes: number?, reserve_bytes: number?, puts_refused: boolean}?} disk
 * @property {Peer[]} peers
 * @property {Process?} process
 * @property {Warning[]} warnings newest first
 */

/**
 * Everything that one refresh has learned. A document that could not be fetched is null.
 * @typedef {object} Snapshot
 * @property {Status} status
 * @property {Ring?} ring
 * @property {Bucket[]?} buckets
 * @property {Lag?} lag
 * @property {Hints?} hints
 * @property {Transfers?} transfers
 * @property {Tasks?} tasks
 * @property {Plan?} plan
 * @property {History?} history
 * @property {HotKeys | "forbidden" | null} hot
 * @property {number} detailsMs when the documents from `lag` on were fetched, by performance.now()
 */

export {};
