%% Removes the node whose pod the operator names in the global parameter `shop_leaving`, which the management API cannot
%% do. The first node does it, since it always stays. Each round starts from what it finds. See docs/resizing.md.
-module(shop_resize).

%% Run with the Erlang machine.
-export([start/0]).

-define(INTERVAL, 5000).
-define(DEADLINE, 60000).

start() ->
    spawn(fun watch/0).

watch() ->
    timer:sleep(?INTERVAL),
    try
        (catch rabbit:is_running()) =:= true andalso look(lists:sort(rabbit_nodes:list_members()))
    catch
        _:Reason:Stack -> rabbit_log:warning("No node can leave now: ~0p in ~0p", [Reason, hd(Stack)])
    end,
    watch().

look([]) ->
    ok;
look([First | Others] = Members) ->
    %% For `shop_watchdog`: there may be others than at the start.
    os:putenv("NODES", lists:append(lists:join(" ", [host(Node) || Node <- Members]))),
    Leaving = rabbit_runtime_parameters:value_global(shop_leaving),
    [remove(Node, Members -- [Node]) || First =:= node(), Node <- Others, pod(Node) =:= Leaving].

host(Node) ->
    "rabbit@" ++ Host = atom_to_list(Node),
    Host.

pod(Node) ->
    list_to_binary(hd(string:split(host(Node), "."))).

remove(Node, Staying) ->
    Running = rabbit_nodes:list_running(),
    {stopped, []} = {stopped, Staying -- Running},
    Runs = lists:member(Node, Running),
    %% Or RabbitMQ would give it new replicas. A node takes the mark away when it starts.
    true = not Runs orelse erpc:call(Node, rabbit_maintenance, mark_as_being_drained, [], ?DEADLINE),
    Queues = [Queue || Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) =:= rabbit_quorum_queue],
    case [Queue || Queue <- Queues, hand_over(Queue, Node, Staying) =/= done] of
        [] ->
            %% Its Erlang machine runs on, so the last of two does not take itself for a minority.
            Runs andalso erpc:call(Node, rabbit, stop, [], ?DEADLINE),
            ok = rabbit_db_cluster:forget_member(Node, false),
            rabbit_log:warning("~ts has left the cluster", [Node]);
        Left ->
            rabbit_log:warning("~ts hands over ~b queues", [Node, length(Left)])
    end.

%% `done` when neither the queue nor RabbitMQ's record of it knows the node.
hand_over(Queue, Node, Staying) ->
    {Name, Home} = amqqueue:get_pid(Queue),
    #{nodes := Recorded} = amqqueue:get_type_state(Queue),
    {ok, Replicas, Leader} = ra:members({Name, node()}),
    {ok, #{cluster := Cluster}, _} = ra:member_overview(Leader),
    {behind, Name, []} = {behind, Name, [Other || Other <- Staying, not votes(maps:find({Name, Other}, Cluster))]},
    case lists:member(Node, [Home | Recorded]) orelse lists:member({Name, Node}, Replicas) of
        false ->
            done;
        true when Leader =:= {Name, Node} ->
            ra:transfer_leadership(Leader, {Name, lists:nth(rand:uniform(length(Staying)), Staying)});
        true ->
            ok = rabbit_quorum_queue:delete_member(Queue, Node)
    end.

%% A new replica votes once it has caught up.
votes({ok, #{voter_status := #{membership := Membership}}}) -> Membership =:= voter;
votes({ok, _}) -> true;
votes(error) -> false.
