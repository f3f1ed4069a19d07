import { Link } from "wouter";
import { api, byId, data, type Schema, useData } from "../api";
import { session } from "../api/session";
import { Field, Form } from "../parts/form";
import { Loaded, Paged, Table, Title } from "../parts/page";
import { t, time } from "../text";
import { roles } from "../text/words";
import { Finder, useFinder } from "./fields";
import { OrderTable } from "./Orders";

const isAdmin = () => session.get()?.role === "admin";
const kind = (account: Schema["Account"]) => (account.guest ? t("Guest") : roles()[account.role]);

export function Customers() {
  const { find: email } = useFinder();
  return (
    <>
      <Title>{t("Customers")}</Title>
      <Finder label={t("E-mail address")} />
      {!email && isAdmin() && <h2>{t("Staff")}</h2>}
      {(email || isAdmin()) && (
        <Paged name={["users", email]} read={() => data(api.GET("/users", { params: { query: { email } } }))}>
          {(all) => (
            <Table
              head={[t("Name"), t("E-mail address"), t("Role"), t("Created")]}
              rows={all.map((it) => [<Link href={`/office/customers/${it.id}`}>{it.name}</Link>, it.email, kind(it), time(it.created_at)])}
            />
          )}
        </Paged>
      )}
    </>
  );
}

export function Customer({ id }: { id: string }) {
  const found = useData(["user", id], () => data(api.GET("/users/{id}", byId(id))));
  const changed = () => found.mutate();
  return (
    <Loaded from={found}>
      {(account) => (
        <>
          <Title>{account.name}</Title>
          <p className="row" role="status">
            {account.email} <span className="badge">{kind(account)}</span>{" "}
            {account.locked && <span className="badge cancelled">{t("Locked")}</span>}
          </p>
          {id !== session.get()?.user && (
            <div className="row inline card">
              {isAdmin() && !account.guest && (
                <Form
                  inline
                  submit={t("Save")}
                  act={({ role }) => api.PUT("/users/{id}/role", { ...byId(id), body: { role: role as Schema["Role"] } }).then(changed)}
                >
                  <Field key={account.role} label={t("Role")} name="role" options={roles()} defaultValue={account.role} />
                </Form>
              )}
              <Form
                plain
                submit={account.locked ? t("Unlock") : t("Lock")}
                act={() =>
                  (account.locked ? api.DELETE("/users/{id}/lock", byId(id)) : api.PUT("/users/{id}/lock", byId(id))).then(changed)
                }
              />
              <Form plain submit={t("End all sessions")} done={t("Done")} act={() => api.DELETE("/users/{id}/sessions", byId(id))} />
              {account.second_factor && (
                <Form
                  plain
                  submit={t("Remove the second factor")}
                  ask={t("This cannot be undone. Go on?")}
                  act={() => api.DELETE("/users/{id}/second-factor", byId(id)).then(changed)}
                />
              )}
            </div>
          )}
          <h2>{t("Orders")}</h2>
          <Paged name={["orders of", id]} read={(cursor) => data(api.GET("/orders", { params: { query: { user_id: id, cursor } } }))}>
            {(orders) => <OrderTable orders={orders} />}
          </Paged>
        </>
      )}
    </Loaded>
  );
}
