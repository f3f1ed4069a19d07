//! The module that repairs replicas leaves a queue alone that is being created, at whatever moment it looks.

use shop_e2e::fixture::with_demo_shop;
use shop_e2e::pod;

/// It looks all the time here, instead of every five seconds.
const DECLARE: &str = r#"
    Look = fun Again() -> catch shop_replicas:repair([]), timer:sleep(1), Again() end,
    true = erlang:function_exported(shop_replicas, repair, 1),
    Looking = spawn(Look),
    Name = rabbit_misc:r(<<"shop">>, queue, integer_to_binary(erlang:system_time())),
    Quorum = [{<<"x-queue-type">>, longstr, <<"quorum">>}],
    Declared = (catch rabbit_amqqueue:declare(Name, true, false, Quorum, none, <<"promise">>)),
    exit(Looking, kill),
    {new, Queue} = Declared,
    {ok, _} = rabbit_amqqueue:delete(Queue, false, false, <<"promise">>)."#;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn a_new_queue_survives_the_repair_of_replicas() {
    with_demo_shop(|demo| async move {
        let declared = pod::run(&demo, "demo-rabbitmq-0", &["rabbitmqctl", "eval", DECLARE]).await;
        declared.expect("the queue is declared and deleted");
    })
    .await;
}
