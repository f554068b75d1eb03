package main

import (
	"context"
	"log"
	"math/rand"

	"go.etcd.io/etcd/clientv3"
)

// This is the default of etcd's --max-txn-ops.
const putsPerTransaction = 128

// The clients share gRPC connections, each of which has one endpoint, as in etcd's own benchmark.
type etcdConnections []*clientv3.Client

func dialEtcd(address string) *clientv3.Client {
	connection, err := clientv3.New(clientv3.Config{Endpoints: []string{address}})
	check(err)
	return connection
}

func findLeader(addresses []string) string {
	connection := dialEtcd(addresses[0])
	defer connection.Close()
	for _, address := range addresses {
		status, err := connection.Status(context.Background(), address)
		check(err)
		if status.Leader == status.Header.MemberId {
			return address
		}
	}
	log.Fatalf("none of %v is etcd's leader", addresses)
	return ""
}

func connectToEtcd(addresses []string) etcdConnections {
	if *leaderOnly {
		addresses = []string{findLeader(addresses)}
	}
	etcd := make(etcdConnections, *connections)
	for i := range etcd {
		etcd[i] = dialEtcd(addresses[i%len(addresses)])
	}
	return etcd
}

func (etcd etcdConnections) of(client int) *clientv3.Client { return etcd[client%len(etcd)] }

// fill stores every key once.
func (etcd etcdConnections) fill() {
	random := rand.New(rand.NewSource(1))
	for key := 0; key < *keys; {
		var puts []clientv3.Op
		for ; key < *keys && len(puts) < putsPerTransaction; key++ {
			puts = append(puts, clientv3.OpPut(keyName(key), randomValue(random)))
		}
		_, err := etcd[0].Txn(context.Background()).Then(puts...).Commit()
		check(err)
	}
}

func (etcd etcdConnections) put(client int, random *rand.Rand) {
	_, err := etcd.of(client).Put(context.Background(), keyName(random.Intn(*keys)), randomValue(random))
	check(err)
}

func (etcd etcdConnections) get(client int, random *rand.Rand) {
	etcd.readRevision(client, keyName(random.Intn(*keys)))
}

// readRevision makes a linearizable read of a key and its value.
func (etcd etcdConnections) readRevision(client int, key string) int64 {
	reply, err := etcd.of(client).Get(context.Background(), key)
	check(err)
	if len(reply.Kvs) == 0 {
		log.Fatalf("etcd lacks the key %s; run etcd-fill first", key)
	}
	return reply.Kvs[0].ModRevision
}

// A transaction whose condition is false returns the current value, so a retry needs no read of its own.
func (etcd etcdConnections) compareAndSet(client int, random *rand.Rand) {
	key, value := keyName(0), randomValue(random)
	revision := etcd.readRevision(client, key)
	for {
		reply, err := etcd.of(client).Txn(context.Background()).
			If(clientv3.Compare(clientv3.ModRevision(key), "=", revision)).
			Then(clientv3.OpPut(key, value)).
			Else(clientv3.OpGet(key)).
			Commit()
		check(err)
		if reply.Succeeded {
			return
		}
		revision = reply.Responses[0].GetResponseRange().Kvs[0].ModRevision
	}
}
