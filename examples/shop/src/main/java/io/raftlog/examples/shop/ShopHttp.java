package io.raftlog.examples.shop;

import io.raftlog.RaftLogNode;
import io.raftlog.Replicated;
import io.raftlog.examples.web.Request;
import io.raftlog.examples.web.Routes;

/** The shop's HTTP routes. */
final class ShopHttp {
  static final int MAX_BODY_BYTES = 4096;

  private ShopHttp() {}

  static Routes<ShopMachine> routes(RaftLogNode node, Replicated<ShopMachine> machine) {
    Routes<ShopMachine> routes = new Routes<>(node, machine, MAX_BODY_BYTES);
    routes.leader("/leader", node.log(ShopService.LOG));
    routes.query("/products", (state, request) -> state.shop.productsAfter(after(request)));
    routes.query(
        "/products/{product}", (state, request) -> state.shop.product(request.variable("product")));
    routes.command("PUT", "/products/{product}", Command.PutProduct.class);
    routes.command("PATCH", "/products/{product}", Command.PatchProduct.class);
    routes.command("DELETE", "/products/{product}", Command.DeleteProduct.class);
    routes.query("/carts", (state, request) -> state.shop.cartsAfter(after(request)));
    routes.query("/carts/{cart}", (state, request) -> state.shop.cart(request.variable("cart")));
    routes.command("POST", "/carts", Command.OpenCart.class);
    routes.command("PUT", "/carts/{cart}/items/{product}", Command.Reserve.class);
    routes.command("DELETE", "/carts/{cart}", Command.DeleteCart.class);
    routes.query("/orders", (state, request) -> state.shop.ordersAfter(after(request)));
    routes.query(
        "/orders/{order}", (state, request) -> state.shop.order(request.variable("order")));
    routes.command("POST", "/orders", Command.PlaceOrder.class);
    routes.command("DELETE", "/orders/{order}", Command.DeleteOrder.class);
    return routes;
  }

  private static String after(Request request) {
    return request.parameter("after", "");
  }
}
