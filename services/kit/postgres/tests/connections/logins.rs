//! Logins to a pooler that is slow or lost.

use super::*;

/// Those of the first and of the second way. Connections that say nothing are no logins.
async fn two_logins(listener: &TcpListener) -> [TcpStream; 2] {
    let mut logins = Vec::new();
    while logins.len() < 2 {
        let client = listener.accept().await.unwrap().0;
        if client.peek(&mut [0]).await.is_ok_and(|read| read > 0) {
            logins.push(client);
        }
    }
    logins.try_into().unwrap()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_login_on_the_second_way_is_not_thrown_away_when_the_first_is_sooner() {
    let mut database = database().await;
    database.timeouts.acquire = Duration::from_secs(600);
    let (listener, there) = on_the_way(&mut database).await;
    let pool = database.pool("postgres/test");
    let (_, mut second) = tokio::join!(number(&pool, "select 1"), async {
        let [mut first, second] = two_logins(&listener).await;
        let mut server = TcpStream::connect(there).await.unwrap();
        tokio::spawn(async move { tokio::io::copy_bidirectional(&mut first, &mut server).await });
        second
    });
    let ended = tokio::time::timeout(MOMENT, second.read_to_end(&mut Vec::new())).await;
    assert!(ended.is_err());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_login_nobody_waits_for_any_more_serves_the_next_request() {
    let mut database = database().await;
    database.timeouts.connections = 1;
    let (listener, there) = on_the_way(&mut database).await;
    let pool = database.pool("postgres/test");
    let mut client = tokio::select! {
        biased;
        accepted = listener.accept() => accepted.unwrap().0,
        _ = number(&pool, "select 1") => unreachable!("nobody has answered"),
    };
    // There will be no other connection.
    drop(listener);
    let mut server = TcpStream::connect(there).await.unwrap();
    tokio::spawn(async move { tokio::io::copy_bidirectional(&mut client, &mut server).await });
    assert_eq!(number(&pool, "select 2").await, 2);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn requests_that_give_up_begin_no_more_logins_than_the_pool_has_places() {
    let mut database = database().await;
    (database.timeouts.connections, database.timeouts.acquire) = (2, Duration::from_secs(600));
    let (listener, _) = on_the_way(&mut database).await;
    let (pool, logins) = (database.pool("postgres/test"), Arc::new(AtomicU64::new(0)));
    let count = logins.clone();
    tokio::spawn(async move {
        while let Ok((mut client, _)) = listener.accept().await {
            let count = count.clone();
            // Nobody answers. Connections that say nothing are no logins.
            tokio::spawn(async move {
                count.fetch_add(client.read_u8().await.is_ok().into(), Ordering::SeqCst);
                tokio::io::copy(&mut client, &mut tokio::io::sink()).await
            });
        }
    });
    for _ in 0..12 {
        let request = sqlx::query("select 1").execute(pool.executor());
        tokio::time::timeout(MOMENT, request).await.unwrap_err();
    }
    // One of them tries the second way as well.
    let logins = logins.load(Ordering::SeqCst);
    assert!((1..=3).contains(&logins), "{logins}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_second_way_is_tried_again_after_a_failure() {
    let mut database = database().await;
    let (listener, there) = on_the_way(&mut database).await;
    let pool = database.pool("postgres/test");
    tokio::spawn(async move {
        // Nobody answers the first login, and the second is cut off.
        let mut logins = Vec::new();
        while logins.len() < 3 {
            logins.iter_mut().skip(1).for_each(|login| *login = None);
            let client = listener.accept().await.unwrap().0;
            if client.peek(&mut [0]).await.is_ok_and(|read| read > 0) {
                logins.push(Some(client));
            }
        }
        let mut server = TcpStream::connect(there).await.unwrap();
        tokio::io::copy_bidirectional(logins[2].as_mut().unwrap(), &mut server).await
    });
    assert_eq!(number(&pool, "select 1").await, 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_slow_login_goes_on_while_other_attempts_to_connect_are_lost() {
    let mut database = database().await;
    database.timeouts.acquire = Duration::from_secs(30);
    let (listener, there) = on_the_way(&mut database).await;
    let pool = database.pool("postgres/test");
    tokio::spawn(async move {
        // Nobody answers the first login.
        let mut logins = two_logins(&listener).await;
        // Beyond its backlog the kernel is silent, as that of a lost node.
        let address = listener.local_addr().unwrap();
        let mut backlog = Vec::new();
        while let Ok(connection) = tokio::time::timeout(MOMENT * 5, TcpStream::connect(address)).await {
            backlog.push(connection);
        }
        // One of the next attempts is answered.
        listener.accept().await.unwrap();
        tokio::time::sleep(MOMENT * 5).await;
        let mut server = TcpStream::connect(there).await.unwrap();
        tokio::io::copy_bidirectional(&mut logins[1], &mut server).await
    });
    assert_eq!(number(&pool, "select 1").await, 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn when_logins_keep_coming_too_late_the_request_with_the_most_time_goes_first() {
    let mut database = database().await;
    (database.timeouts.connections, database.timeouts.acquire) = (1, Duration::from_secs(6));
    run(&database.pool("postgres/test"), "create sequence turn").await;
    let (listener, there) = on_the_way(&mut database).await;
    let pool = database.pool("postgres/test");
    let is_back = Arc::new(AtomicBool::new(false));
    let may_pass = is_back.clone();
    tokio::spawn(async move {
        // Until then logins are refused, and tried again.
        while let Ok((mut client, _)) = listener.accept().await {
            if may_pass.load(Ordering::SeqCst) {
                let mut server = TcpStream::connect(there.clone()).await.unwrap();
                tokio::spawn(async move { tokio::io::copy_bidirectional(&mut client, &mut server).await });
            }
        }
    });
    let mut requests = Vec::new();
    for moments in [0, 10, 15, 1] {
        tokio::time::sleep(MOMENT * moments).await;
        let pool = pool.clone();
        let turn = sqlx::query_scalar::<_, i64>("select nextval('turn')");
        requests.push(tokio::spawn(async move { turn.fetch_one(pool.executor()).await }));
    }
    for in_vain in requests.drain(..2) {
        in_vain.await.unwrap().unwrap_err();
    }
    is_back.store(true, Ordering::SeqCst);
    assert_eq!(requests.remove(1).await.unwrap().unwrap(), 1);
}
