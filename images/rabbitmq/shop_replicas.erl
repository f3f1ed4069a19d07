%% Keeps this node's replicas of quorum queues running, beside RabbitMQ, which gives one up that fails three times in five
%% seconds. With most of its replicas gone a queue takes and gives nothing, while the node counts as well.
%%
%% The known reason: each leader has a worker for its dead letters. When one of these fails a hundred times in a second,
%% their supervisor ends for good, and from then on every replica fails that becomes leader here (rabbitmq-server issue
%% 16652). See docs/decisions/queue-replicas.md.
-module(shop_replicas).

%% Run with the Erlang machine.
-export([start/0]).
%% For tests.
-export([repair/1, release_messages/1]).

-define(INTERVAL, 5000).
-define(SUPERVISOR, rabbit_fifo_dlx_sup).

start() ->
    spawn(fun() -> watch([]) end).

%% A queue that is being made or deleted has no replica for a moment, so it has to be missed twice.
watch(MissedBefore) ->
    timer:sleep(?INTERVAL),
    Missed =
        try rabbit:is_running() andalso not rabbit_maintenance:is_being_drained_local_read(node())
            andalso repair(MissedBefore)
        of
            false -> [];
            Names -> Names
        catch
            _:Reason -> rabbit_log:warning("Replicas of queues could not be looked at: ~0p", [Reason]), []
        end,
    watch(Missed).

repair(MissedBefore) ->
    whereis(?SUPERVISOR) =:= undefined andalso
        rabbit_log:warning("Dead letters have no supervisor, it is started again: ~0p",
                           [supervisor:restart_child(rabbit_sup, ?SUPERVISOR)]),
    Replicas = [Name || Queue <- rabbit_amqqueue:list_local_quorum_queues(), {Name, _} <- [amqqueue:get_pid(Queue)]],
    Missed = [Name || Name <- Replicas, whereis(Name) =:= undefined],
    [rabbit_log:warning("The replica ~ts has ended, it is started again: ~0p",
                        [Name, ra:restart_server(quorum_queues, {Name, node()})])
     || Name <- Missed, lists:member(Name, MissedBefore)],
    %% Those that lead start their worker, if it is not there.
    Leaders = [amqqueue:get_pid(Queue) || Queue <- rabbit_amqqueue:list_local_leaders()],
    Begun = lists:filter(fun has_begun/1, Leaders),
    [ra:cast_aux_command(Leader, {dlx, setup}) || Leader <- Begun],
    lists:foreach(fun release_messages/1, Begun),
    Missed.

%% When a node is lost, a queue takes back the messages of its consumers, but not of those that had cancelled and were
%% finishing their work. These keep them until the queue has another leader.
release_messages({Name, _} = Leader) ->
    Channels = case catch ra:local_query(Leader, fun cancelled_channels/1) of
        {ok, {_, Found}, _} -> Found;
        _ -> []
    end,
    [rabbit_log:warning("A consumer of ~ts is gone with ~ts, its messages are taken back: ~0p",
                        [Name, node(Channel), ra:pipeline_command(Leader, {down, Channel, noproc})])
     || Channel <- Channels, not is_monitored(Channel, whereis(Name)), is_gone(Channel)].

%% RabbitMQ has no query for them, and does not ship the records of its state.
cancelled_channels(State) ->
    [Channel || Consumers <- tuple_to_list(State), is_map(Consumers), Consumer <- maps:values(Consumers),
                element(1, Consumer) =:= consumer, element(3, Consumer) =:= cancelled,
                Channel <- tuple_to_list(element(2, Consumer)), is_pid(Channel)].

%% Then the queue learns of its end by itself.
is_monitored(Channel, Replica) ->
    case catch process_info(Replica, monitors) of
        {monitors, All} -> lists:member({process, Channel}, All);
        _ -> true
    end.

is_gone(Channel) ->
    not lists:member(node(Channel), [node() | nodes()])
        orelse (catch erpc:call(node(Channel), erlang, is_process_alive, [Channel], ?INTERVAL)) =:= false.

%% Until its first election a new queue runs version 0 of the state machine. That crashes on a command it does not know,
%% and the queue never works.
has_begun(Replica) ->
    case catch ra:member_overview(Replica) of
        {ok, #{effective_machine_module := rabbit_fifo}, _} -> true;
        _ -> false
    end.
