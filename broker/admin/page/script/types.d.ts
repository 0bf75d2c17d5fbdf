// These types are for the checker alone, and no part of the page.

type Child = Node | string | number | false | null | undefined | Child[];
type Attributes = Record<string, string | number | boolean | undefined | ((event: any) => void)>;
type Arguments = Record<string, string | number | boolean | null | undefined>;
type Tone = 'good' | 'warn' | 'bad' | 'quiet';

/** The address `#/name/id?query`. `signal` aborts when the user leaves it. */
interface Place { name: string; id: string; query: Record<string, string>; signal: AbortSignal }

/** A PagedTable can be sorted by each column that has a key. */
interface Column<T> {
  title: string; cell: (item: T) => Child; class?: string;
  key?: (item: T) => string | number | null;
}
interface Order<T> { column: Column<T>; is_descending: boolean }

/** A List is a tab of the view Clients. `act` names what its buttons do. */
interface List<T> {
  tab: string; text: string; searches?: string; act?: string; is_ranked?: boolean;
  empty: () => Child;
  fields?: (query: Place['query']) => Child;
  columns: (reload: () => void) => Column<T>[];
  fetch_page: (query: Arguments) => Promise<Api.Page<T>>;
}

interface Tab { tab: string; text: string; make: (place: Place) => Child }

/** An act calls this between its requests. It shows the text, or throws if the dialog is closed. */
type Proceed = (so_far?: string) => void;

/** A form in a dialog. `verb` is on its button, and `word` must be typed before it is sent. */
interface Question {
  text?: Child; fields?: () => Child; verb?: string; is_destructive?: boolean; word?: string;
  submit: (values: Record<string, string>, proceed: Proceed) => Promise<Api.Done | void>;
}

/** A sample covers the time between two polls, or a step of the history. */
interface Sample extends Api.Amounts {
  time_ms: number;
  /** The keys are those of kCounters, `cores` and `cores_max`. A poll after a gap has no rates. */
  rates: Record<string, number> | null;
  stages: Map<string, number[]>;
}
interface Series<T = Sample> { name: string; value: (sample: T) => number | null | undefined }
/** Fits a scale to the values of a plot. The marks are evenly spaced, and the height is 0 to 1. */
type Axis = (values: number[]) =>
  { format: (value: number) => string; marks: number[]; height_of: (value: number) => number };

/** The numbers are shares of the time. */
interface ThreadUsage { name: string; kind: string; cpu: number; waiting: number; busy: number }
interface Usage { threads: ThreadUsage[]; cores: number; granted: number; throttled: number }

interface Survey {
  time_ms: number;
  nodes: Api.Page<Api.Node>;
  members: Api.Member[];
  edges: Api.Member[];
  shards: Api.Shard[];
  /** `shards` lacks so many, because no node that answers has them. */
  unread: number;
  /** It is null while every node has every shard. */
  spread: { copies: number; failures_tolerated: number; replicas_to_move: number } | null;
  /** The configuration of each node that has answered, as TOML. */
  configs: string[];
}
interface Verdict { tone: Tone; title: string; text: string }

/** The fields of docs/operations/openapi.json that the page reads. */
declare namespace Api {
  type Role = 'look' | 'steer' | 'all';
  interface Me { name: string; role: Role; node: string }
  interface Missing { node: string; reason: string }
  interface Done { message: string; missing?: Missing[] }
  interface Page<T> { items: T[]; next: string | null; missing: Missing[] }
  interface Alarm { name: string; node: string; detail: string }
  interface Node {
    node: string; version: string; ready: boolean; uptime_seconds: number; connections: number;
    received: number; sent: number; dropped: number; refused: number; memory_bytes: number;
    alarms: Alarm[];
    stages: { stage: string; counts: number[] }[];
    stage_bounds_microseconds: number[];
    load: Load | null;
    subscriptions: number; queued_messages: number; retained_messages: number;
    absent_sessions: number | null;
    disk: { free_bytes: number; reserve_bytes: number; store_bytes: number } | null;
  }
  interface Amounts {
    nodes: number; connections: number; absent_sessions: number | null;
    subscriptions: number | null; queued_messages: number | null; retained_messages: number;
    memory_bytes: number; memory_bytes_max: number; disk_free_bytes_min: number | null;
  }
  interface HistorySample extends Amounts {
    received: number; sent: number; dropped: number; refused: number; cpu_microseconds: number;
    cpu_microseconds_max: number; stage_counts: number[][];
  }
  interface LastHour {
    step_seconds: number; stages: string[]; samples: HistorySample[]; missing: Missing[];
  }
  interface Load {
    uptime_microseconds: number; granted_millicores: number; throttled_microseconds: number;
    cpu_microseconds: number; synced_microseconds: number;
    threads: { thread: string; cpu_microseconds: number; waiting_microseconds: number }[];
  }
  interface Member {
    node: number; address: string; state: string; reaches: number[]; zone: string | null;
    moves_clients: boolean; replicas_held?: number; shards?: string;
    replicas: { copying: number; missing: number; receiving: number[] } | null;
  }
  interface Shard {
    shard: number; leader: string | null; term: number; voters: string[]; sessions: number;
    queued_messages: number;
  }
  interface Connection {
    client_id: string; user: string; node: string; address: string; protocol: string;
    connected_seconds: number; idle_seconds: number; keep_alive_seconds: number;
    subscriptions: number; unsent_bytes: number; input_waits_for: string | null; certificates: string | null;
  }
  interface Queue {
    messages: number; bytes: number; messages_max: number; bytes_max: number; in_flight: number;
    in_flight_max: number; dropped: number | null;
  }
  interface Session {
    client_id: string; user: string; connected: boolean; shard: number | null;
    expiry_interval_seconds: number; absent_seconds: number | null;
    expires_in_seconds: number | null; subscriptions: number; queue: Queue;
  }
  interface Backlog {
    client_id: string; connected: boolean; messages: number; bytes: number; unsent_bytes: number;
    dropped: number | null;
  }
  interface Group {
    filter: string; members: number; connected: number; waiting_messages: number;
    waiting_bytes: number;
  }
  interface Subscriber { client_id: string; connected: boolean; filter: string; qos: number }
  interface Properties {
    content_type: string | null; payload_format_indicator: number | null;
    response_topic: string | null; correlation_data_base64: string | null;
    user_properties: string[][];
  }
  interface Subscription {
    filter: string; qos: number; no_local: boolean; retain_as_published: boolean;
  }
  interface Message {
    topic: string; qos: number; retain: boolean; payload_bytes: number; payload: string;
    encoding: string; truncated: boolean; expires_in_seconds: number | null;
  }
  interface Queued { state: string; message: Message | null }
  interface Closing {
    node: string; address: string; by: string; reason: string; detail: string;
    milliseconds_ago: number;
  }
  interface Login {
    authenticator: string; roles: string[]; attributes: string[]; rules: string[] | null;
    is_superuser: boolean; ends: string | null;
  }
  interface Client {
    connection: Connection | null; session: Session | null; login: Login | null;
    will: { message: Message; delay_seconds: number } | null;
    last_closed: Closing | null; last_refused: Closing | null; missing: Missing[];
  }
  interface User { name: string; source: string; in_file: boolean }
  interface Rule { source: string; name: string | null; line: number | null; rule: string }
  interface Ban { kind: string; name: string; expires_in_seconds: number | null; reason: string }
  interface Flapping { client_id: string; user: string; expires_in_seconds: number; nodes: string[] }
  interface Connector {
    name: string; kind: string; source: string; owner: string | null; state: string;
    last_error: string; last_error_milliseconds: number; taken: number; delivered: number;
    waiting: number; dead: number; missing: number; waiting_bytes: number;
    oldest_age_seconds: number; received: number; filtered: number; missing_qos0: number;
    lag: number; first_id: string; first_topic: string; parts: number;
    kept: number; kept_bytes: number; kept_seconds: number;
  }
  interface Quotas {
    connections_max: number; sessions_max: number; retained_bytes_max: number;
    messages_per_second: number; bytes_per_second: number;
  }
  interface Tenant {
    name: string; state: string; source: string; user: string; role: string; listener: string;
    mount: string; quotas: Quotas;
    use: {
      connections: number; sessions: number; retained_bytes: number; received: number; sent: number;
      refused_connections: number; refused_sessions: number; refused_retained: number;
      rate_delays: number;
    };
  }
  interface TenantRemoval {
    message: string; sessions: number; retained: number; delayed: number; remains: string[];
    next: string | null; missing: Missing[];
  }
  interface PastMessage { time: string; position: string; message: Message }
  interface Bucket { time_milliseconds: number; count: number; min: number; mean: number; max: number }
  interface PastPlot {
    buckets: Bucket[]; bucket_milliseconds: number; without_number: number; is_complete: boolean;
  }
  interface Delayed { id: string; due: string; client_id: string; user: string; message: Message }
  interface Tried {
    outcome: string; error: string; topic: string; payload: string;
    columns: {name: string; value: string | null}[];
  }
  interface DeadLetter {
    time: string; reason: string; session: string; error: string; message: Message;
  }
  interface Swept { message: string; failed: number; next: string | null }
  interface Level { level: string; topic: string; has_message: boolean; has_children: boolean }
  interface Watched { time_ms: number; node: string; client_id: string; message: Message }
  interface Traced {
    time_ms: number; node: string; client_id: string; address: string; kind: string; text: string;
  }
  interface Explanation {
    outcome: string; reason: string; detail: string; subscription: Subscription | null;
    missing: Missing[];
  }
}
