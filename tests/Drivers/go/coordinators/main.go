// Prints how many nodes coordinate the queries of one gocql session, and keeps the session open until its input ends.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/gocql/gocql"
)

type coordinators map[string]bool

func (used coordinators) ObserveQuery(_ context.Context, query gocql.ObservedQuery) {
	used[fmt.Sprint(query.Host.ConnectAddress(), query.Host.Port())] = true
}

func main() {
	config := gocql.NewCluster(os.Args[1])
	config.ProtoVersion, config.Timeout, config.ConnectTimeout = 4, 30*time.Second, 30*time.Second
	session, err := config.CreateSession()
	used := coordinators{}
	for i := 0; err == nil && i < 200; i++ {
		err = session.Query("SELECT host_id FROM system.local").Observer(used).Exec()
	}
	if err != nil {
		panic(err)
	}

	fmt.Println(len(used))
	io.Copy(io.Discard, os.Stdin)
}
