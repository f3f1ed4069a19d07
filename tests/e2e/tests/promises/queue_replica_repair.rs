//! The module that repairs replicas leaves a queue alone that is being created, at whatever moment it looks, and takes back
//! the messages of a consumer that was lost with its node after it had cancelled.

use shop_e2e::fixture::with_demo_shop;
use shop_e2e::pod;

/// It looks all the time here, instead of every five seconds.
const DECLARE: &str = r#"
    Look = fun Again() -> catch shop_replicas:repair([]), timer:sleep(1), Again() end,
    true = erlang:function_exported(shop_replicas, repair, 1),
    Looking = spawn(Look),
    Name = rabbit_misc:r(<<"shop">>, queue, integer_to_binary(erlang:system_time())),
    Quorum = [{<<"x-queue-type">>, longstr, <<"quorum">>}, {<<"x-queue-leader-locator">>, longstr, <<"client-local">>}],
    Declared = (catch rabbit_amqqueue:declare(Name, true, false, Quorum, none, <<"promise">>)),
    exit(Looking, kill),
    {new, Queue} = Declared,"#;

/// The channel is a process of a node that is not there, in Erlang's external term format. The leader stands still while it
/// subscribes and cancels, so that both come before the news of its node. The message comes back by itself from a node
/// that was never in the cluster, so the module has to be seen finding it; that has several tries.
const STRAND: &str = r#"
    Leader = amqqueue:get_pid(Queue),
    Content = rabbit_basic:build_content(rabbit_basic:properties([]), <<"order">>),
    {ok, Message} = mc_amqpl:message(rabbit_misc:r(<<"shop">>, exchange, <<>>), <<>>, Content),
    {ok, _, _} = ra:process_command(Leader, rabbit_fifo:make_enqueue(undefined, undefined, Message), 30000),
    IsFound = fun(Number) ->
        Channel = binary_to_term(<<131, 88, 119, 11, "rabbit@gone", Number:32, 0:32, 1:32>>),
        sys:suspend(Leader, 30000),
        [ra:pipeline_command(Leader, rabbit_fifo:make_checkout({<<"tag">>, Channel}, How, #{}), no_correlation, normal)
         || How <- [{auto, {simple_prefetch, 1}}, cancel]],
        sys:resume(Leader, 30000),
        {ok, _, _} = ra:process_command(Leader, rabbit_fifo:make_garbage_collection(), 30000),
        timer:sleep(200),
        shop_replicas:release_messages(Leader) =/= []
    end,
    IsBack = fun(_) ->
        timer:sleep(500),
        element(2, ra:consistent_query(Leader, fun rabbit_fifo:query_messages_ready/1, 30000)) =:= 1
    end,
    Outcome = {lists:any(IsFound, lists:seq(1, 10)), lists:any(IsBack, lists:seq(1, 40))},
    {ok, _} = rabbit_amqqueue:delete(Queue, false, false, <<"promise">>),
    {true, true} = Outcome."#;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_new_queue_survives_the_repair_and_gets_a_stranded_message_back() {
    with_demo_shop(|demo| async move {
        // Together: the tool takes long to start.
        let both = format!("{DECLARE}{STRAND}");
        let ended = pod::run(&demo, "demo-rabbitmq-0", &["rabbitmqctl", "eval", &both]).await;
        ended.expect("the queue is declared, has its message back, and is deleted");
    })
    .await;
}
