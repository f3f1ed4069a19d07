%% Ends this node, so that Kubernetes starts it again, when it would stay out of its cluster for good. No probe can tell:
%% the port between nodes is open all the while. See docs/failover.md.
-module(shop_watchdog).

%% Run in the place of RabbitMQ's own, which returns only when the start has succeeded.
-export([boot/0]).

-define(INTERVAL, 5000).
%% Three minutes.
-define(PATIENCE, 36).
%% Lasts as long as the pod, and has a byte for each time it gave up.
-define(TALLY, "/tmp/gave-up").

boot() ->
    %% RabbitMQ may be about to pause, so this has to be seen twice in a row.
    spawn(fun() -> await(fun is_left_out/0, 2, 0), leave() end),
    %% Twice as long each time, so that a start that is merely slow gets to its end.
    spawn(fun() -> await(fun is_stuck/0, ?PATIENCE bsl filelib:file_size(?TALLY), 0), give_up() end),
    rabbit:boot().

await(_, Times, Times) ->
    ok;
await(Is, Times, Seen) ->
    timer:sleep(?INTERVAL),
    case catch Is() of
        true -> await(Is, Times, Seen + 1);
        _ -> await(Is, Times, 0)
    end.

%% `pause_minority` acts only if the node finds itself alone, and asking the others takes it many seconds. A cut that ends
%% meanwhile leaves Mnesia partitioned, while the node takes clients. That is reported when the others can be reached again.
is_left_out() ->
    rabbit:is_running()
        andalso 2 * length(mnesia:system_info(running_db_nodes)) =< length(mnesia:system_info(db_nodes))
        andalso rabbit_node_monitor:partitions() =/= [].

leave() ->
    rabbit_log:warning("This node is in the minority of a partition that has ended: it stops, and is started again"),
    rabbit:stop_and_halt().

%% Starting and stopping wait for locks and other nodes without a deadline, and a start that fails after a pause is not
%% tried again. Left alone is a node that a person has stopped, which ends Mnesia too, and one that may rightly take any time.
is_stuck() ->
    not rabbit:is_running()
        andalso (mnesia:system_info(is_running) =/= no orelse has_failed())
        andalso not reads_queues()
        andalso majority_runs().

has_failed() ->
    case rabbit_prelaunch:get_stop_reason() of
        {error, _} -> true;
        _ -> false
    end.

reads_queues() ->
    ets:whereis(ra_state) =/= undefined
        andalso [] =/= [Name || {Name, recover, _} <- ets:tab2list(ra_state), is_pid(whereis(Name))].

majority_runs() ->
    Nodes = [list_to_atom("rabbit@" ++ Host) || Host <- string:lexemes(os:getenv("NODES"), " ")],
    2 * length([yes || {ok, true} <- erpc:multicall(Nodes, rabbit, is_running, [], ?INTERVAL)]) > length(Nodes).

%% Waits for nothing: the log, the disk or RabbitMQ's way of stopping may be what hangs.
give_up() ->
    Where = [{Name, catch process_info(whereis(Name), current_stacktrace)} || Name <- [rabbit, application_controller]],
    Text = "[error] This node hangs in state ~ts: it ends, and is started again: ~0p~n",
    spawn(io, format, [Text, [rabbit_boot_state:get(), Where]]),
    spawn(file, write_file, [?TALLY, ".", [append]]),
    timer:sleep(?INTERVAL),
    erlang:halt(1, [{flush, false}]).
