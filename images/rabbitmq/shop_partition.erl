%% Restarts this node when a cut has left it in a minority for good. `pause_minority` does that only if the node finds itself
%% alone, and asking the others takes it many seconds. A cut that ends meanwhile leaves Mnesia partitioned until a restart,
%% while the node takes clients. See docs/failover.md.
-module(shop_partition).

-export([watch/0]).

-define(INTERVAL, 5000).

watch() -> watch(0).

%% RabbitMQ may be about to pause, so it has to be seen twice in a row.
watch(2) ->
    rabbit_log:warning("This node is in the minority of a partition that has ended: it stops, and is started again"),
    rabbit:stop_and_halt();
watch(Seen) ->
    timer:sleep(?INTERVAL),
    case catch is_left_out() of
        true -> watch(Seen + 1);
        _ -> watch(0)
    end.

%% A partition is reported only when the others can be reached again.
is_left_out() ->
    rabbit:is_running()
        andalso 2 * length(mnesia:system_info(running_db_nodes)) =< length(mnesia:system_info(db_nodes))
        andalso rabbit_node_monitor:partitions() =/= [].
