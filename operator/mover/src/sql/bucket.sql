-- The bucket of a key as services/contract/src/bucket.rs has it: XXH64 with seed 0, by the xxHash specification 0.2.0.
-- A bigint stands for its 64 bits.
create function shop_move.wrap(n numeric) returns bigint immutable
return ((n % 18446744073709551616 + 27670116110564327424) % 18446744073709551616 - 9223372036854775808)::bigint;

create function shop_move.shift(x bigint, bits int) returns bigint immutable
return (x >> bits) & ~(-1::bigint << (64 - bits));

create function shop_move.rotate(x bigint, bits int) returns bigint immutable
return (x << bits) | shop_move.shift(x, 64 - bits);

-- Four bytes, the lowest first.
create function shop_move.word(key bytea, at int) returns bigint immutable
return get_byte(key, at) | (get_byte(key, at + 1) << 8) | (get_byte(key, at + 2) << 16) | (get_byte(key, at + 3)::bigint << 24);

create function shop_move.mix(sum bigint, lane bigint) returns bigint language plpgsql immutable parallel safe as $$
begin
    sum := shop_move.wrap(sum + lane * 14029467366897019727);
    return shop_move.wrap(shop_move.rotate(sum, 31) * 11400714785074694791);
end $$;

create function shop_move.bucket(key bytea) returns int language plpgsql immutable strict parallel safe as $$
declare
    p1 constant numeric := 11400714785074694791;
    p2 constant numeric := 14029467366897019727;
    p3 constant numeric := 1609587929392839161;
    p4 constant numeric := 9650029242287828579;
    p5 constant numeric := 2870177450012600261;
    size constant int := length(key);
    at int := 0;
    hash bigint := p5 + size;
    sums bigint[];
begin
    if size >= 32 then
        sums := array[shop_move.wrap(p1 + p2), shop_move.wrap(p2), 0, shop_move.wrap(-p1)];
        while at < size - size % 32 loop
            sums[at / 8 % 4 + 1] := shop_move.mix(sums[at / 8 % 4 + 1], shop_move.word(key, at) | (shop_move.word(key, at + 4) << 32));
            at := at + 8;
        end loop;
        hash := shop_move.wrap(shop_move.rotate(sums[1], 1)::numeric + shop_move.rotate(sums[2], 7)
            + shop_move.rotate(sums[3], 12) + shop_move.rotate(sums[4], 18));
        for lane in 1..4 loop
            hash := shop_move.wrap((hash # shop_move.mix(0, sums[lane])) * p1 + p4);
        end loop;
        hash := shop_move.wrap(hash::numeric + size);
    end if;
    while at + 8 <= size loop
        hash := hash # shop_move.mix(0, shop_move.word(key, at) | (shop_move.word(key, at + 4) << 32));
        hash := shop_move.wrap(shop_move.rotate(hash, 27) * p1 + p4);
        at := at + 8;
    end loop;
    if at + 4 <= size then
        hash := hash # shop_move.wrap(shop_move.word(key, at) * p1);
        hash := shop_move.wrap(shop_move.rotate(hash, 23) * p2 + p3);
        at := at + 4;
    end if;
    for byte in at..size - 1 loop
        hash := hash # shop_move.wrap(get_byte(key, byte) * p5);
        hash := shop_move.wrap(shop_move.rotate(hash, 11) * p1);
    end loop;
    hash := shop_move.wrap((hash # shop_move.shift(hash, 33)) * p2);
    hash := shop_move.wrap((hash # shop_move.shift(hash, 29)) * p3);
    return (hash # shop_move.shift(hash, 32)) & 1023;
end $$;
