/* Built by make fix-console. Contains Preact (MIT). */
var O,$o,Js,fe,It,ft,Eo,dt,Mo,Dt,Bt,Oo,Ge=Symbol.for("pv"),ht={},_t=[],Ys=/^m(i|n|o|s|text|space)$/,Lo=Array.isArray,Io=_t.
slice,Ne=Object.assign;function Ae(e){e&&e.parentNode&&e.remove()}function mt(e,t,o,s,r){var i={type:e,props:t,key:o,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Ge,__v:r||
++$o,__i:-1,__u:0};return!r&&O.vnode&&O.vnode(i),i}function p(e){return e.children}function ut(e,t){this.props=e,this.context=t,this.__g=0}function Re(e,t){if(t!=null){for(var o;t<
e.__k.length;t++)if((o=e.__k[t])&&o.__e)return o.__e;if(typeof e.type!="function"||e.props.__P)return null}return e.__&&
Re(e.__,e.__i+1)}function qt(e){(8&e.__g||(e.__g|=8,fe.push(e),ft++))&&It==O.debounceRendering||((It=O.debounceRendering)||
queueMicrotask)(Bo)}function Bo(){try{for(var e,t,o,s,r,i,a,c=1;fe.length;)if(O.__k&&O.__k(),fe.length>c&&fe.sort(Eo),e=
fe.shift(),c=fe.length,e&&8&e.__g&&(r=e.__P)&&(s=(t=e.__v).__e,i=[],a=[],(o=Ne({constructor:Ge},t)).__v=t.__v+1,O.vnode&&
O.vnode(o),jt(r,o,t,e.__n,r.namespaceURI,32&t.__u?[s]:null,i,s||Re(t),32&t.__u,a),o.__v=t.__v,o.__.__k[o.__i]=o,Fo(i,o,a),
t.__=t.__e=null,o.__e!=s))for(;(o=o.__)&&o.__c&&!o.props.__P;)o.__e=null,o.__k.some(function(l){return l&&(o.__e=l.__e)})}finally{
(ft=fe.length)&&(It||queueMicrotask)(Bo)}}function qo(e,t,o,s,r,i,a,c,l,u,d){var h,f,m,y,$,E,I,M=s.__k||_t;for(Lo(t)||(t=
[t]),l=Xs(o,t,M,l,E=t.length),h=0;h<E;h++)(m=o.__k[h])!=null&&(f=~m.__i&&M[m.__i]||ht,m.__i=h,I=jt(e,m,f,r,i,a,c,l,u,d),
y=m.__e,(f.ref!=m.ref||8&f.__u)&&(f.ref&&Ft(f.ref,null,m,f),m.ref&&d.push(m.ref,m.__c||y,m)),$=$||y,!(4&m.__u)||m.__v&&l&&
l==f.__e&&typeof m.type=="function"?typeof m.type=="function"&&I!==void 0?l=I:y&&(l=y.nextSibling):l=Do(m,l,e,!f.__v),f.
__&&(f.__=f.__e=null),m.__u&=-21);return o.__e=$,l}function Xs(e,t,o,s,r){var i,a,c,l,u,d,h,f,m,y=o.length,$=y,E=0,I=0,M=e.
__k=Array(r);for(i=0;i<r;i++)(a=t[i])!=null&&typeof a!="boolean"&&typeof a!="function"?(typeof a!="object"||a.constructor===
String?a=M[i]=mt(null,a):Lo(a)?a=M[i]=mt(p,{children:a}):a.constructor===Ge&&a.__b?a=M[i]=mt(a.type,a.props,a.key,a.ref,
a.__v):M[i]=a,l=i+E,a.__=e,a.__b=e.__b+1,c=null,~(u=a.__i=Zs(a,o,l,$))&&($--,(c=o[u])&&(c.__u|=2)),c&&c.__v?(a.__u|=16,u==
l-1?E--:u==l+1?E++:u!=l&&(u>l?E--:E++,I=1)):(~u||(r>y?E--:r<y&&E++),typeof a.type!="function"&&(a.__u|=4))):M[i]=null;if(I){
for(d=[],h=[],i=0;i<r;i++)if((a=M[i])&&16&a.__u){for(E=0,f=d.length;E<f;)d[m=E+f>>1]<a.__i?E=m+1:f=m;d[E]=a.__i,h[i]=E+1}
for(E=d.length;i--;)h[i]&&(h[i]==E?E--:M[i].__u|=4)}if($)for(i=0;i<y;i++)!(c=o[i])||2&c.__u||(c.__e==s&&(s=Re(c)),Ht(c,c));
return s}function Do(e,t,o,s){var r,i,a,c,l;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(i=0;i<r.
length;i++)(a=r[i])&&(a.__=e,t=Do(a,t,o,!1));return t}for(t&&!t.parentNode&&(t=Re(e))&&!t.parentNode&&(t=null),c=e.__e,l=
t;l&&l.nodeType==8;)l=l.nextSibling;for(c!=l&&(!s&&o.moveBefore&&c.parentNode?o.moveBefore(c,t):o.insertBefore(c,t||null)),
t=c;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s"););return t}function Zs(e,t,o,s){var r,i=e.key,a=e.type,c=t[o],l=c&&!(2&c.__u);if(c===null&&i==null||l&&i==c.key&&a==c.type)return o;
if(s>(l?1:0)){for(r=o-1;r>=0;r--)if((c=t[r])&&!(2&c.__u)&&i==c.key&&a==c.type)return r;for(r=o+1;r<t.length;r++)if((c=t[r])&&
!(2&c.__u)&&i==c.key&&a==c.type)return r}return-1}function Po(e,t,o){o==null&&(o=""),t[0]=="-"?e.setProperty(t,o):e[t]=o}
function lt(e,t,o,s,r){var i,a;if(t=="style")if(typeof o=="string")e.style.cssText=o;else{if(typeof s=="string"&&(e.style.
cssText=s=""),s)for(t in s)o&&t in o||Po(e.style,t);if(o)for(t in o)s&&o[t]===s[t]||Po(e.style,t,o[t])}else if(t[0]=="o"&&
t[1]=="n")typeof o!="function"&&(o=null),(e.__e||(e.__e={}))[t]=o,o&&typeof s=="function"||(a=Bt[t]||(Bt[t]=Qs(t)),(e.__a||
(e.__a={}))[t]=Dt,i=t!=(t=t.replace(Mo,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),o?e.addEventListener(t,a,i):e.removeEventListener(
t,a,i));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&
t!="height"&&t!="href"&&t!="list"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="p\
opover"&&t in e)try{return void(e[t]=o??"")}catch{}if(typeof o=="function")return;o==null||o===!1&&t[4]!="-"?e.removeAttribute(
t):e.setAttribute(t,t=="popover"&&o==1?"":o)}}function Qs(e){return function(t){var o=this.__e;if(o){if(o=o[e],t[dt]==null)
t[dt]=Dt++;else if(t[dt]<this.__a[e])return;return o(O.event?O.event(t):t)}}}function jt(e,t,o,s,r,i,a,c,l,u){var d,h,f,
m,y,$,E,I,M,K,H,Lt,Ao,No,Te,Ro,pe,xe,de=t.type;if(t.constructor!==Ge)return null;128&o.__u&&(l=32&o.__u,d=o.__c.__z)&&(t.
__u|=l,h=i=[],d.nodeType==8?c=pt(d,i):i.push(d),c=i[0]||c),(d=O.__b)&&d(t);e:if(typeof de=="function"){f=a.length;try{if(I=
t.props,M=(d=de.prototype)&&d.render,K=(d=de.contextType)&&s[d.__c],H=d?K?K.props.value:d.__:s,(m=o.__c)?(t.__c=m,2&m.__g&&
(m.__g|=1)):(M?t.__c=m=new de(I,H):(t.__c=m=new ut(I,H),m.constructor=de,m.render=tr),K&&K.sub(m),m.state||(m.state={}),
m.__n=s,m.__g|=8,m.__h=[],m.__k=[]),M&&(m.__s||(m.__s=m.state),de.getDerivedStateFromProps&&(m.__s==m.state&&(m.__s=Ne({},
m.__s)),Ne(m.__s,de.getDerivedStateFromProps(I,m.__s)))),y=m.props,$=m.state,m.__v=t,o.__c){if(I!==y&&M&&!de.getDerivedStateFromProps&&
m.componentWillReceiveProps&&m.componentWillReceiveProps(I,H),t.__v==o.__v&&!(8&m.__g)||!(4&m.__g)&&m.shouldComponentUpdate&&
m.shouldComponentUpdate(I,m.__s,H)===!1){t.__v!=o.__v&&(m.props=I,m.state=m.__s,m.__g&=-9),t.__e=o.__e,t.__k=o.__k,t.__k.
some(function(se){se&&(se.__=t)}),_t.push.apply(m.__h,m.__k),m.__k=[],m.__h.length&&a.push(m),c=Re(o);break e}m.componentWillUpdate&&
m.componentWillUpdate(I,m.__s,H),M&&m.componentDidUpdate&&m.__h.push(function(){m.componentDidUpdate(y,$,E)})}else M&&!de.
getDerivedStateFromProps&&m.componentWillMount&&m.componentWillMount(),M&&m.componentDidMount&&m.__h.push(m.componentDidMount);
m.context=H,m.props=I,m.__P=e,m.__g&=-5,Lt=O.__r,Ao=M?1:25;do m.__g&=-9,Lt&&Lt(t),d=m.render(m.props,m.state=m.__s,m.context);while(8&
m.__g&&--Ao);M&&(_t.push.apply(m.__h,m.__k),m.__k=[]),m.state=m.__s,m.getChildContext&&(s=Ne({},s,m.getChildContext())),
M&&o.__c&&m.getSnapshotBeforeUpdate&&(E=m.getSnapshotBeforeUpdate(y,$)),No=d&&d.type===p&&d.key==null?d.props.children:d,
I.__P&&(d=c,r=(e=I.__P).namespaceURI,l=i=null,o.props&&o.props.__P!=e&&(o.__k.some(function(se){se&&Ht(se,se)}),o.__k=null),
c=o.__k&&Re(o,0)),c=qo(e,No,t,o,s,r,i,a,c,l,u),I.__P&&(t.__e=null,c=d),t.__u&=-161,h&&h.some(Ae),m.__h.length&&a.push(m),
1&m.__g&&(m.__g&=-4)}catch(se){if(a.length=f,t.__v=null,l||i)if(se&&se.then){if(t.__u|=128|l,i){for(~(pe=i.indexOf(c||void 0))||
(pe=i.length);(xe=i[pe-1])&&xe.nodeType==8;)pe--;for(;pe<i.length;pe++)if(xe=i[pe])if(i[pe]=null,Te){if(xe==Ro)break}else{
if(xe.nodeType!=8)break;xe.data.startsWith("$s")&&(Ro=pt(Te=xe))}}if(!Te){for(;c&&c.nodeType==8&&c.nextSibling;)c=c.nextSibling;
Te=c}(d=pt(Te=t.__c.__z||(t.__c.__z=Te)))?(t.__e=Te,c=d):t.__e=c,c=c&&c.nextSibling}else i&&i.some(Ae);else t.__e=o.__e;
t.__k||(t.__k=o.__k||[]),t.__k.some(function(Co){Co&&(Co.__=t)}),se&&se.then||jo(t),(d=o.__c)&&d.__v!=t&&((t.__c=d).__v=
t),O.__e(se,t,o)}}else c=t.__e=er(o.__e,t,o,s,r,i,a,l,u,e);return(d=O.diffed)&&d(t),c}function pt(e,t){if(e&&e.nodeType==
8&&e.data.startsWith("$s"))for(var o=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))o++;else if(e.data.
startsWith("/$s")&&!--o)return e}t&&t.push(e)}}function jo(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(jo))}function Fo(e,t,o){
for(var s=0;s<o.length;)Ft(o[s++],o[s++],o[s++]);O.__c&&O.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=[],e.some(function(i){
i.call(r)})}catch(i){O.__e(i,r.__v)}})}function er(e,t,o,s,r,i,a,c,l,u){var d,h,f,m,y,$,E,I,M=o.props||ht,K=t.props,H=t.
type;if(H=="svg"?r="http://www.w3.org/2000/svg":H=="math"?r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.or\
g/1999/xhtml"),i){for(d=0;d<i.length;d++)if((y=i[d])&&(H?y.localName==H:y.nodeType==3)){e=y,i[d]=null;break}}if(!e){if(I=
u.ownerDocument||document,!H)return I.createTextNode(K);e=I.createElementNS(r,H,K.is?K:u),c&&(O.__m&&O.__m(t,i),c=!1),i=
null}if(H){if(u=H=="template"&&e.content||e,i=H=="textarea"&&K.defaultValue!=null?null:i&&Io.call(u.childNodes),!c&&i)for(M=
{},d=0;d<e.attributes.length;d++)M[(y=e.attributes[d]).name]=y.value;for(d in M)y=M[d],d=="dangerouslySetInnerHTML"?f=y:
d=="children"||d in K||d=="value"&&"defaultValue"in K||d=="checked"&&"defaultChecked"in K||lt(e,d,null,y,r);for(d in K)y=
K[d],d=="children"?m=y:d=="dangerouslySetInnerHTML"?h=y:d=="value"?$=y:d=="checked"?E=y:c&&typeof y!="function"||M[d]===
y||lt(e,d,y,M[d],r);h?(c||f&&(h.__html==f.__html||h.__html==e.innerHTML)||(e.innerHTML=h.__html),t.__k=[]):(f&&(e.textContent=
""),(H=="foreignObject"||r=="http://www.w3.org/1998/Math/MathML"&&Ys.test(H))&&(r="http://www.w3.org/1999/xhtml"),qo(u,m,
t,o,s,r,i,a,i?i[0]:o.__k&&Re(o,0),c,l),i&&i.some(Ae)),c&&H!="textarea"||(d="value",H=="progress"&&$==null?e.removeAttribute(
d):$==null||$===e[d]&&(H!="progress"||$)||lt(e,d,$,M[d],r),d="checked",E!=null&&E!=e[d]&&lt(e,d,E,M[d],r))}else M===K||c&&
e.data==K||(e.data=K);return e}function Ft(e,t,o,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&
(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(r){O.__e(r,o)}}function Ht(e,t,o){var s,r,i,a;if(O.unmount&&
O.unmount(e),!(s=e.ref)||s.current&&s.current!=e.__e||Ft(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(c){
O.__e(c,t)}s.__P=s.__n=null}if(s=e.__k)for(a=0;a<s.length;a++)s[a]&&Ht(s[a],t,typeof e.type!="function"||o&&!e.props.__P);
o||((s=e.__c)&&(s=s.__z)&&(r=pt(s,i=[]))&&(s==e.__e&&i.some(Ae),Ae(r),Ae(s)),Ae(e.__e)),e.__e=e.__c=e.__=null}function tr(e,t,o){
return this.constructor(e,o)}function Ho(e,t){var o,s,r,i;O.__&&O.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(o=e&&32&
e.__u)?null:t.__k,t.__k=mt(p,{children:[e]}),r=[],i=[],jt(t,t.__k,s||ht,ht,t.namespaceURI,s?null:t.firstChild?Io.call(t.
childNodes):null,r,s?s.__e:t.firstChild,o,i),Fo(r,t.__k,i),t.__k.props.children=null}function Uo(e){function t(o){var s,r;return this.getChildContext||(s=new Set,(r={})[t.__c]=this,this.getChildContext=function(){
return r},this.shouldComponentUpdate=function(i){this.props.value!=i.value&&s.forEach(function(a){a.__g|=4,qt(a)})},this.
sub=function(i){s.add(i);var a=i.componentWillUnmount;i.componentWillUnmount=function(){s.delete(i),a&&a.call(i)}}),o.children}
return t.__c="__cC"+Oo++,t.__=e,t.Provider=(t.Consumer=function(o,s){return o.children(s)}).contextType=t,t}O={__e:function(e,t,o,s){for(var r,i,a;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((a=(i=r.constructor)&&
i.getDerivedStateFromError)&&r.setState(i.getDerivedStateFromError(e)),r.componentDidCatch&&(r.componentDidCatch(e,s||{}),
a=1),a&&8&r.__g)return void(r.__g|=2)}catch(c){e=c}}throw ft=0,e}},$o=0,Js=function(e){return e!=null&&e.constructor===Ge},
ut.prototype.setState=function(e,t){var o=this.__s;o&&o!=this.state||(o=this.__s=Ne({},this.state)),typeof e=="function"&&
(e=e(Ne({},o),this.props)),e&&(Ne(o,e),this.__v&&(t&&this.__k.push(t),qt(this)))},ut.prototype.forceUpdate=function(e){this.
__v&&(this.__g|=4,e&&this.__h.push(e),qt(this))},ut.prototype.render=p,fe=[],ft=0,Eo=function(e,t){return e.__v.__b-t.__v.
__b},dt=Symbol(),Mo=/(PointerCapture)$|Capture$/i,Dt=0,Bt={},Oo=0;var Xo,Q,Go,Ut=Object.is,gt=0,Zo=[],bt=[],J=O,Wo=J.__r,zo=J.diffed,Vo=J.__c,Ko=J.unmount;function ze(e){var t=Xo++;J.__h&&
J.__h(Q,t,gt||e),gt=0;var o=Q.__H||(Q.__H={__:[],__h:[]});return o.__[t]||(o.__[t]={})}function A(e){return gt=1,or(tn,e)}
function or(e,t,o){var s,r=ze(2);return r.t=e,r.__c||(r.__=[o?o(t):tn(void 0,t),function(i){var a=(r.__N||r.__)[0],c=r.t(
a,i);Ut(a,c)||(r.__N=[c,r.__[1]],r.__c.setState({}))}],r.__c=Q,Q.__f||(Q.__f=!0,Q.shouldComponentUpdate=(s=Q.shouldComponentUpdate,
function(i,a,c){var l=this.__H;if(!l)return!0;var u=!1,d=this.props!=i;if(l.__.some(function(f){f.__N&&(u=!0,Ut(f.__[0],
f.__N[0])||(d=!0))}),s){var h=s.call(this,i,a,c);return u?h||d:h}return!u||d}))),r.__}function re(e,t){var o=ze(3);!J.__s&&
Wt(o.__H,t)&&(o.__P=!0,o.__=e,o.u=t,Q.__H.__h.push(o))}function Qo(e,t){var o=ze(4);!J.__s&&Wt(o.__H,t)&&(o.__P=!1,o.__=
e,o.u=t,Q.__h.push(o))}function he(e){return gt=5,nr(function(){return{current:e}},[])}function nr(e,t){var o=ze(7);return Wt(o.__H,t)&&(o.__=e(),o.__H=t),o.__}function me(e){var t=Q.context[e.__c],o=ze(9);return o.c=e,t?(o.__==null&&(o.__=!0,t.sub(Q)),t.props.value):e.__}function en(e){for(var t,o=[],s=function(){try{We(t)}catch(r){e?J.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},
o.push(t))}};t=bt.shift();)s();bt=o}function sr(){var e;do for(en(1);e=Zo.shift();){var t=e.__H;if(e.__P&&t)try{t.__h.some(
We),t.__h.some(Gt),t.__h=[]}catch(o){t.__h=[],J.__e(o,e.__v)}}while(bt.length)}J.__k=en,J.__r=function(e){Wo&&Wo(e);var t=e.
__c,o=t.__H;o&&(Q==t?t.__h=[]:(o.__h.some(We),o.__h.some(Gt)),o.__h=[],o.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=
void 0})),Q=t,Xo=0},J.diffed=function(e){zo&&zo(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Yo(Zo.push(t)),t.__H.__.some(
function(o){o.u&&(o.__H=o.u)})),Q=null},J.__c=function(e,t){t.some(function(o){try{o.__h.some(We),o.__h=o.__h.filter(function(s){
return!s.__||Gt(s)})}catch(s){o.__h=[function(){throw s}]}}),Vo&&Vo(e,t)},J.unmount=function(e){Ko&&Ko(e);var t,o,s=e.__c;
s&&s.__H&&(s.__H.__.some(function(r){try{if(r.__P&&r.__c){if(o===void 0){for(o=e.__;o&&(!o.__c||!o.__c.__P);)o=o.__;o=o&&
o.__c}r.__P=o,Yo(bt.push(r))}else We(r)}catch(i){t=i}}),s.__H=void 0,t&&J.__e(t,s.__v))};var Jo=typeof requestAnimationFrame==
"function";function rr(e){var t=function(){clearTimeout(o),Jo&&cancelAnimationFrame(s),setTimeout(e)},o=setTimeout(t,35),
s=Jo&&requestAnimationFrame(t)}function Yo(e){e!=1&&Go==J.requestAnimationFrame||((Go=J.requestAnimationFrame)||rr)(sr)}
function We(e){var t=e.__c;typeof t=="function"&&(e.__c=void 0,t())}function Gt(e){e.__c=e.__()}function Wt(e,t){return!e||
e.length!=t.length||t.some(function(o,s){return!Ut(o,e[s])})}function tn(e,t){return typeof t=="function"?t(e):t}var C=await(await fetch("settings.json")).json();C.nodes=C.nodes.map(e=>new URL("..",location.href).pathname.slice(0,-1)+
e);var Ce=e=>C.node_addresses?.[C.nodes.indexOf(e)]??location.host,Le={on:!1},ir=/\/(Read|Get|GetTimeline|List(Timelines|Cursors|Recipients|Participants|Policies|Access))$/,
ue={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e)},B=class extends Error{constructor(o,s,r=""){
super(o);this.status=s;this.reason=r}status;reason;get transient(){return this.status===0||this.status===429||this.status>=
500&&this.status!==501}},Oe=class extends B{constructor(){super("tidemark console does not answer",0)}};function ar(e=[]){
let t=atob(e.find(({type:o})=>o==="google.rpc.ErrorInfo")?.value??"");return t[0]===`
`?t.slice(2,2+t.charCodeAt(1)):""}var cr=15e3;async function _e(e,t,o){let s=new Headers(t&&{"Content-Type":"application\
/json"});s.set("Tidemark-Accept","withheld"),ue.get()&&s.set("Authorization","Bearer "+ue.get());let r,i;try{r=await fetch(
e,{method:t?"POST":"GET",body:JSON.stringify(t),headers:s,redirect:"error",signal:AbortSignal.any([o,AbortSignal.timeout(
cr)])}),i=await r.text()}catch(l){throw l instanceof TypeError&&C.node_addresses&&e.startsWith("/")?new Oe:new B("the se\
rver does not answer",0)}if(r.ok)return i;r.status===401&&e.startsWith("/")&&dispatchEvent(new Event("refused"));let a=r.
headers.get("Content-Type")??"",c="";if(a.includes("json")){let{message:l,detail:u,details:d}=JSON.parse(i);c=ar(d),i=l??
u??i}else(a.includes("html")||!i.trim())&&(i=`a proxy answers ${e} with the HTTP status ${r.status}`);throw new B(i.trim(),
r.status,c)}var zt=0,on=[];function nn(e,t){zt=C.nodes.indexOf(e),on=t}function lr(e){let t=C.nodes.map((o,s)=>(e+1+s)%C.
nodes.length);return t.find(o=>!on.includes(C.nodes[o]))??t[0]}async function Vt(e,t,o){let s=zt;try{return JSON.parse(await _e(
C.nodes[s]+e,t,o))}catch(r){throw r instanceof B&&r.transient&&!o.aborted&&(zt=lr(s),dispatchEvent(new Event("failed"))),
r}}async function _(e,t,o,s){let r="/tidemark.v1."+e;return Le.on&&ir.test(e)&&(t={...t,consistency:{local:{}}}),s===void 0?
Vt(r,t,o):JSON.parse(await _e(s+r,t,o))}var Ie=(...e)=>t=>{if(!(t instanceof B&&e.includes(t.status)))throw t};function U(e,t={}){let o=new URLSearchParams(Object.entries(t).filter(s=>!!s[1]));return`#/${e}${o.size?"?"+o:""}`}var j=(e,t)=>{
location.hash=U(e,t)};function sn(){let[e,t]=A(location.hash);re(()=>{let r=()=>t(location.hash);return r(),addEventListener(
"hashchange",r),()=>removeEventListener("hashchange",r)},[]);let[,o,s]=/^#\/([^?]*)\??(.*)/.exec(e)??[];return{page:o||"\
overview",params:Object.fromEntries(new URLSearchParams(s))}}var dr=Symbol.for("pv"),mr=0;function n(e,t,o,s,r,i){t||(t={});var a,c,l=t;if("ref"in l&&typeof e!="function")for(c in l={},t)c=="ref"?a=t[c]:l[c]=t[c];
var u={type:e,props:l,key:o,ref:a,__k:null,__:null,__b:0,__e:null,__c:null,constructor:dr,__v:--mr,__i:-1,__u:0};return(r||
i)&&(u.__source=r,u.__self=i),O.vnode&&O.vnode(u),u}var q=50,v=e=>n("span",{class:`badge ${e.tone??""}`,children:e.children}),x=e=>n("p",{class:`note ${e.tone??""}`,role:e.
tone==="bad"?"alert":"status",children:e.children});function S({of:e,millis:t}){if(!e)return n(p,{children:"\u2013"});let o=new Date(
e).toISOString().slice(0,t?23:19).replace("T"," ");return n("time",{dateTime:e,title:e,children:[o," UTC"]})}var G=({id:e})=>n(
"a",{href:U("timeline",{id:e}),children:e}),ne=e=>n("a",{href:U("message",{timeline:e.timeline,seq:e.seq}),children:e.children??
`#${e.seq}`}),b=e=>n("section",{"aria-label":e.title,children:[n("div",{class:"row heading",children:[n("h2",{children:e.
title}),n("div",{class:"row",children:e.tools})]}),e.children]}),Y=e=>n("button",{type:"button","aria-pressed":e.on,onClick:()=>e.
set(!e.on),children:e.children}),ee=({of:e})=>n("dl",{children:Object.entries(e).map(([t,o])=>o?n(p,{children:[n("dt",{children:t}),
n("dd",{children:o})]},t):null)}),ur=new Map([["ARCHIVE_UNAVAILABLE","Only archived messages are out of reach."],["ARCHI\
VE_DAMAGED","These messages were not trimmed, and the nodes' own data is intact."]]);function T({of:{data:e,error:t},children:o}){
let s=t instanceof B?t:void 0,r=ur.get(s?.reason??"");return n(p,{children:[t&&n(x,{tone:s?.status===403?"warn":"bad",children:[
t.message,s?.transient&&". Trying again",e!==void 0&&". What follows is the last answer",".",r&&n(p,{children:[" ",r," ",
n("a",{href:U("archive"),children:"See the archive"})]})]}),e!==void 0?o(e):!t&&n("p",{class:"soft","aria-busy":"true",children:"\
Loading\u2026"})]})}function k({name:e,rows:t,columns:o,empty:s="None.",id:r}){if(!t.length)return n("p",{class:"soft",children:s});
let i=Object.entries(o);return n("div",{class:"scroll",role:"group","aria-label":e,tabIndex:0,children:n("table",{"aria-\
label":e,children:[n("thead",{children:n("tr",{children:i.map(([a])=>n("th",{scope:"col",children:a}))})}),n("tbody",{children:t.
map((a,c)=>n("tr",{children:i.map(([l,u])=>n("td",{"data-label":l,children:n("div",{children:u(a)})}))},r?.(a)??c))})]})})}
function W(...e){let t=JSON.stringify(e),[o,s]=A({key:t,tokens:[]}),r=o.key===t?o.tokens:[],i=a=>(a||r.length>0)&&n("div",
{class:"row",children:[n("button",{disabled:!r.length,onClick:()=>s({key:t,tokens:r.slice(0,-1)}),children:"Previous"}),
n("button",{disabled:!a,onClick:()=>s({key:t,tokens:[...r,a]}),children:"Next"}),n("span",{class:"soft",role:"status",children:[
"Page ",r.length+1]})]});return{token:r.at(-1)??"",buttons:i}}var Kt=e=>Object.fromEntries(new FormData(e)),Jt=({fields:e,
values:t={},readOnly:o})=>n(p,{children:Object.entries(e).map(([s,{label:r,hint:i,options:a,...c}])=>n("label",{children:[
r,a?n("select",{name:s,disabled:o,children:a.map(l=>n("option",{selected:l===t[s],children:l}))}):n("input",{name:s,defaultValue:t[s],
placeholder:i,required:c.required,readOnly:o,type:c.type,autocomplete:"off",autocapitalize:"off",spellcheck:!1})]},s+t[s]))}),
V=e=>n("form",{class:"row",onSubmit:t=>(t.preventDefault(),e.send(Kt(t.currentTarget))),children:[n(Jt,{fields:e.fields,
values:e.values}),n("button",{class:"primary",children:e.button})]});var ae=Uo(null),te=e=>me(ae).caller.verbs.includes(e);function L({verb:e,label:t,...o}){let{caller:s,ask:r}=me(ae);if(e&&
!s.verbs.includes(e))return null;let i=t&&`${t}: ${o.title}`,a=o.final?"final":void 0;return n("button",{class:a,"aria-l\
abel":i,onClick:()=>r(o),children:t??o.title})}function pr(e){return e instanceof B&&e.transient&&e.reason!=="ARCHIVE_UN\
AVAILABLE"?`The outcome is unknown: ${e.message}. Look before you repeat it.`:`Failed: ${e.message}.`}function rn({action:e,
closed:t}){let o=he(null),[s]=A(()=>new AbortController),[r,i]=A(e.values??{}),[a,c]=A(),[l,u]=A(),[d,h]=[a?.tone==="",a?.
tone==="good"];Qo(()=>o.current.showModal(),[]),re(()=>()=>s.abort(),[]);async function f(m){if(m.preventDefault(),d||h)
return;let y=$=>c({tone:"",text:`${$} Closing this does not undo what was sent.`});y("Waiting for the cluster.");try{let $=l===
r?"":await e.check?.(s.signal,r);if($)return u(r),c({tone:"warn",text:`${$} Nothing is changed yet. Confirm again to go \
on.`});c({tone:"good",text:await e.run(s.signal,r,y)})}catch($){c({tone:"bad",text:pr($)})}dispatchEvent(new Event("acte\
d"))}return n("dialog",{ref:o,"aria-labelledby":"action","aria-describedby":"effect",onClose:t,children:n("form",{onSubmit:f,
onInput:m=>i(Kt(m.currentTarget)),children:[n("h2",{id:"action",children:e.title}),n("p",{id:"effect",children:e.effect}),
n(Jt,{fields:e.fields??{},values:e.values,readOnly:d||h}),n("h3",{children:"On the command line"}),n("pre",{children:e.command(
r)}),n("div",{"aria-live":"polite",children:a&&n(x,{tone:a.tone,children:a.text})}),n("div",{class:"row",children:[n("bu\
tton",{type:"button",onClick:()=>o.current.close(),children:a?"Close":"Cancel"}),e.run&&n("button",{class:e.final?"prima\
ry final":"primary","aria-disabled":d||h,children:"Confirm"})]})]})})}var F=3e3;async function Ve(e,t){for(e&&await new Promise(o=>setTimeout(o,e));document.hidden;)await new Promise(o=>document.
addEventListener("visibilitychange",o,{once:!0,signal:t}));t.aborted&&await new Promise(()=>{})}function w(e,t=[],o=0){let s=JSON.
stringify(t),[r,i]=A({}),[a,c]=A(0);return re(()=>{let l=new AbortController,{signal:u}=l;addEventListener("acted",()=>c(
a+1),{signal:u});let d=r.key===s?r.data:void 0;return(async()=>{for(let h=0;;){await Ve(h,u);let f;if(await e(u,d).then(
m=>d=m,m=>f=m),u.aborted||(i({key:s,data:d,error:f}),h=f?f instanceof B&&f.transient?F:0:o,!h))return}})(),()=>l.abort()},
[s,o,a]),r.key===s?r:{}}var Ke=class extends Error{constructor(o,s,r){super(s,r);this.reason=o}reason;name="DeviceError"};var an={};function Yt(e,t,o){if(e)return e;let s=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new Ke("UNSUPPORTED",`${s}There is no ${t} here: ${o}`)}function fr(e,t,o){if(e?.byteLength===t)return new Uint8Array(
e);throw new Ke("INVALID_ARGUMENT",`${o} of setCryptography must return ${t} bytes`)}async function Xt(e){if(an.sha256)return fr(await an.sha256(e),32,"sha256");let t=globalThis.process?.getBuiltinModule?.(
"node:crypto");if(t?.hash)return t.hash("sha256",e,"buffer");let o=Yt(globalThis.crypto?.subtle,"crypto.subtle","pass sh\
a256 to setCryptography");return new Uint8Array(await o.digest("SHA-256",e))}var hr;var ge=e=>(hr??=new(Yt(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(e);function be(e){let t="";for(let o of typeof e==
"string"?ge(e):e)t+=String.fromCharCode(o);return btoa(t)}function yt(e=""){let t=atob(e),o=new Uint8Array(t.length);for(let s=0;s<
o.length;s++)o[s]=t.charCodeAt(s);return o}function cn(e){return e.length/4*3-(e.endsWith("==")?2:e.endsWith("=")?1:0)}function Pe(e){let[t="",o=""]=/\.(\d+)/.exec(e)??[];return BigInt(Date.parse(e.replace(t,"")))*1000000n+BigInt(o.padEnd(
9,"0").slice(0,9))}function wt(e,t){for(let o=0,s=Math.min(e.length,t.length);o<s;o++)if(e.charCodeAt(o)!==t.charCodeAt(o))return e.codePointAt(
o)-t.codePointAt(o);return e.length-t.length}var dn=e=>be(e).replaceAll("+","-").replaceAll("/","_").replaceAll("=",""),Be=()=>dn(crypto.getRandomValues(new Uint8Array(
32))),Zt=async e=>new Uint8Array(await crypto.subtle.digest("SHA-256",ge(e))),mn={client_id:C.oidc_client_id,redirect_uri:location.
origin+location.pathname,...C.oidc_resource&&{resource:C.oidc_resource}};async function un(e,t){let{origin:o}=new URL(e);
if(![location.href,C.oidc_issuer,...C.oidc_origins??[],...C.search_urls??[]].some(i=>new URL(i).origin===o))throw new Error(
`the provider has an endpoint at ${o}; add that to --oidc-origins`);let r=await fetch(e,t).catch(()=>{throw new Error(`${o}\
 does not answer, or does not allow requests from ${location.origin}`)});return r.json().catch(()=>{throw new Error(`${e}\
 answers with the HTTP status ${r.status}, and no JSON`)})}async function pn(){let e=await un(C.oidc_issuer.replace(/\/$/,
"")+"/.well-known/openid-configuration");if(e.issuer!==C.oidc_issuer)throw new Error(`the provider names another issuer \
than --oidc-issuer: ${e.issuer??"none"}`);if(!e.authorization_endpoint||!e.token_endpoint)throw new Error("the provider \
has no page for signing in; paste one of its tokens");return e}async function fn(){let e={state:Be(),verifier:Be(),hash:location.
hash};sessionStorage.setItem("attempt",JSON.stringify(e));let t=new URL((await pn()).authorization_endpoint),o={...mn,response_type:"\
code",scope:C.oidc_scopes?.join(" ")??"openid",state:e.state,code_challenge:dn(await Zt(e.verifier)),code_challenge_method:"\
S256",...C.oidc_audience&&{audience:C.oidc_audience}};for(let[s,r]of Object.entries(o))t.searchParams.set(s,r);location.
assign(t)}var ln=e=>new Error(`the provider says ${[e.error,e.error_description].filter(Boolean).join(": ")||"nothing"}`);
async function hn(){let e=new URLSearchParams(location.search);if(!e.has("state"))return;let t=JSON.parse(sessionStorage.
getItem("attempt")??"{}");if(sessionStorage.removeItem("attempt"),history.replaceState(null,"",location.pathname+(t.hash??
"")),e.get("state")!==t.state)throw new Error("this tab has not begun that sign-in");let o=e.get("code");if(!o)throw ln(
Object.fromEntries(e));let s=new URLSearchParams({...mn,grant_type:"authorization_code",code:o});s.set("code_verifier",t.
verifier);let r=await un((await pn()).token_endpoint,{method:"POST",body:s}),i=C.oidc_token==="id"?r.id_token:r.access_token;
if(!i)throw ln(r);if(i.split(".").length!==3&&!i.startsWith("tmk_"))throw new Error("the provider gives no JSON Web Toke\
n; set --oidc-audience or --oidc-resource, or --oidc-token id");ue.set(i)}function _n(e,t){let o=new Map;for(let[,s,r="",i]of e.matchAll(/^(?:tidemark_)?(\w+)(?:\{(.*)\})? (\S+)$/gm)){if(!t.test(
s))continue;let a=Array.from(r.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g),([,c,l])=>[c,l]);o.has(s)||o.set(s,[]),o.get(s).push(
{labels:Object.fromEntries(a),value:Number(i)})}return o}var Je=e=>e.reduce((t,o)=>t+o,0),ye=(e,t)=>e?.get(t)?.map(o=>o.
value)??[],Ye=(e,t)=>e?.has(t)?Je(ye(e,t)):NaN,$e=({from:e,to:t},o)=>Math.max(0,Je(ye(t,o))-Je(ye(e,o)));function Xe(e,t){
let o=new Map;for(let{from:s,to:r}of e)for(let[i,a]of[[r,1],[s,-1]])for(let{labels:c,value:l}of i.get(t+"_bucket")??[]){
let u=c.le==="+Inf"?1/0:Number(c.le);o.set(u,(o.get(u)??0)+a*l)}return vt(.99,[...o].sort(([s],[r])=>s-r))}function vt(e,t){
let o=e*(t.at(-1)?.[1]??0),[s,r]=[0,0];for(let[i,a]of o>0?t:[]){if(a>=o)return i===1/0?s:s+(i-s)*(o-r)/(a-r);[s,r]=[i,a]}
return NaN}var we=e=>e.role==="MEMBER_ROLE_VOTER",Ze=(e,t)=>Date.parse(t.cluster_time??"")>Date.parse(e.due_at??""),Qe=5*6e4,Qt=5e3,
gn=e=>"name of "+Ce(e);function _r(e){let t=e.filter(i=>!i.name),s=(z(e)?.members??[]).filter(i=>!e.some(a=>a.name===i.node_id)),
r=t.length===1&&s.length===1&&!s[0].reachable?s[0].node_id:void 0;for(let i of t)i.name=r??Ce(i.path)}var kt=({name:e,path:t})=>e===
Ce(t)?e:`${e} (${Ce(t)})`,eo=({status:e,error:t})=>!e&&!(t instanceof B&&t.reason),qe=e=>e.every(eo)?"No node answers":"\
No node gives its status";async function gr(e,t,o){let s={path:e,name:sessionStorage.getItem(gn(e))??""};try{s.status=await _(
"ClusterService/Status",{},t,e),s.name=s.status.node_id,sessionStorage.setItem(gn(e),s.name),s.metrics=o&&_n(await _e(e+
"/metrics",void 0,t),o)}catch(r){s.error=r}return s}async function ce(e,t){let o=AbortSignal.any([e,AbortSignal.timeout(
Qt)]),s=await Promise.all(C.nodes.map(a=>gr(a,o,t)));if(s.every(a=>a.error instanceof Oe))throw new Oe;_r(s);let r=z(s),
i=s.filter(a=>!a.status).map(a=>a.path);return r&&nn(s.find(a=>a.status===r).path,i),s}function z(e){let t=o=>2*Number(o.
term)+ +(o.role==="leader");return e.flatMap(o=>o.status??[]).sort((o,s)=>t(s)-t(o))[0]}function St(e,t){let o=e.at(-1),
s=c=>c.nodes[t].status?.started_at,r=e.find(c=>c.nodes[t].metrics&&s(c)===s(o)),[i,a]=[r?.nodes[t].metrics,o.nodes[t].metrics];
return i&&a&&r!==o?[{from:i,to:a,seconds:(o.millis-r.millis)/1e3}]:[]}var X=({alert:e})=>n("a",{href:U("runbook",{alert:e}),"aria-label":`What to do about ${e}`,children:"What to do"}),et=({
of:e})=>n(p,{children:e.split(/(\[[^\]]+\]\([^)]+\)|`[^`]+`|\*\*[^*]+\*\*)/).map((t,o)=>{if(o%2===0)return t;if(t[0]==="\
`")return n("code",{children:t.slice(1,-1)});if(t[0]==="*")return n("strong",{children:t.slice(2,-2)});let[s,r]=t.slice(
1,-1).split("](");if(r[0]==="#")return n("a",{href:U("runbook",{alert:r.slice(1)}),children:n(et,{of:s})});let i=r.includes(
"://")?r:("docs/"+r).replace("docs/../","");return i.includes(s)?n("code",{children:i}):n(p,{children:[n(et,{of:s})," ",
n("span",{class:"soft",children:["(",i,")"]})]})})});function br({of:e,name:t}){let[o,,...s]=e.split(`
`).map(i=>i.split("|").slice(1,-1).map(a=>a.trim())),r=o.map((i,a)=>[i,c=>n(et,{of:c[a]})]);return n(k,{name:t,rows:s,columns:Object.
fromEntries(r)})}var bn=({of:e,name:t})=>n(p,{children:e.trim().split(/\n{2,}/).map(o=>{if(o[0]==="|")return n(br,{of:o,
name:t});if(/^(```| {4})/.test(o))return n("pre",{children:o.replace(/^```.*\n?/gm,"")});let[s,...r]=o.split(/^\d+\. /m);
return n(p,{children:[s&&n("p",{children:n(et,{of:s})}),r.length>0&&n("ol",{class:"steps",children:r.map(i=>n("li",{children:n(
et,{of:i})}))})]})})}),yn=e=>e.toLowerCase().replaceAll(",","").replaceAll(" ","-");function wn({params:{alert:e=""}}){return n(
T,{of:w(t=>_e("runbooks.md",void 0,t)),children:t=>{let[o,...s]=t.replace(/^# .*/,"").split(/^## /m),r=s.map(a=>/(.*)\n([^]*)/.
exec(a)),i=r.filter(([,a])=>yn(a)===yn(e));return n(p,{children:[(i.length?i:r).map(([,a,c])=>n(b,{title:a,children:n(bn,
{of:c,name:a})})),n(b,{title:"For every alert",tools:n("a",{href:U("runbook"),children:"All runbooks"}),children:n(bn,{of:o,
name:"For every alert"})})]})}})}function yr({ended:e,readLocally:t}){let o=w(i=>ce(i),[],F).data,s=o&&z(o);if(re(()=>{s?.leader_id&&e()},[s]),!o||s?.leader_id)
return null;if(!s)return n(x,{tone:"bad",children:[qe(o),". ",n(X,{alert:"TidemarkNodeDown"})]});let r=s.members.filter(
i=>!i.reachable).map(i=>i.node_id).join(", ");return n(x,{tone:"bad",children:["The cluster has no leader, so writes and\
 up-to-date reads fail."," ",r&&`${s.node_id} does not reach ${r}. `,n(X,{alert:"TidemarkNoLeader"})," ",n("button",{onClick:t,
children:["Read what ",s.node_id," has"]})]})}function vn({quiet:e}){let[t,o]=A(!1),[s,r]=A(Le.on);re(()=>{let a=()=>o(!0);
return addEventListener("failed",a),()=>removeEventListener("failed",a)},[]);function i(a){Le.on=a,r(a),dispatchEvent(new Event(
"acted"))}return e?null:s?n(x,{tone:"warn",children:["Reads are local: they show what one node has, and may lack acknowl\
edged writes."," ",n("button",{onClick:()=>i(!1),children:"Read up to date"})]}):t?n(yr,{ended:()=>o(!1),readLocally:()=>i(
!0)}):null}var wr=new Intl.NumberFormat("en",{maximumSignificantDigits:3}),g=e=>BigInt(e).toLocaleString("en"),P=(e,t)=>`${g(e)} ${t}${Number(
e)===1?"":"s"}`,ve=e=>Number.isFinite(e)?wr.format(e):"\u2013";function D(e){let[t,o]=[Number(e),0];for(;t>=1e3&&o<5;o++)
t/=1024;return Number.isFinite(t)?`${ve(t)} ${["B","KiB","MiB","GiB","TiB","PiB"][o]}`:"\u2013"}function N(e){let t=typeof e==
"number"?e:parseFloat(e??"");if(!Number.isFinite(t))return"\u2013";let s=[[86400,"d"],[3600,"h"],[60,"min"],[1,"s"]].find(
([r])=>Math.abs(t)>=r);return s?`${ve(t/s[0])} ${s[1]}`:`${ve(Math.round(t*1e5)/100)} ms`}var to={s:1,m:60,h:3600,d:86400,
w:7*86400,y:365*86400},De=e=>e.replace(/\s/g,"").replace(/^[\d.]+$/,"$&h");function tt(e){let t=0;if(De(e).replace(/(\d*\.?\d+)([smhdwy])/g,
(s,r,i)=>(t+=Number(r)*to[i],"")))throw new Error(`${e} is not a number of hours, or a duration such as 30d`);return`${Math.
round(t*1e3)/1e3}s`}function ot(e){if(!e)return"";let t=["d","h","m"].find(o=>parseFloat(e)%to[o]===0);return t?parseFloat(
e)/to[t]+t:e}var ke=e=>Array.from(atob(e),t=>t.charCodeAt(0).toString(16).padStart(2,"0")).join("");function R(...e){let t=o=>/^[\w@%+=:,./-]+$/.
test(o)?o:`'${o.replaceAll("'","'\\''")}'`;return["tidemark",...e.filter(o=>typeof o=="string").map(t)].join(" ")}var kn=["reader","writer","moderator"],Sn="PARTICIPANT_ROLE_",je=e=>e.slice(Sn.length).toLowerCase(),Tn=e=>Sn+e.toUpperCase(),
xn=(e,t)=>e!=="PARTICIPANT_ROLE_READER"||["read","tail","ack"].includes(t),An=(e,t)=>!e.verbs.includes(t)&&e.participant_verbs.
includes(t);function Fe(e,t){return t==="moderate"&&e.verbs.includes("revise")&&e.verbs.includes("append-as")?!0:An(e,t)?
!!e.participant&&xn(e.participant.role,t):e.verbs.includes(t)}function Nn(e,t,o,s){if(!An(e,o))return"";if(!e.participant)
return`Only participants have ${o}, and ${t} is no participant of ${s}.`;let{role:r,first_seq_id:i}=e.participant,a=xn(r,
o)?`sees it from #${g(i)} on`:`that role lacks ${o}`;return`${t} is a ${je(r)} in ${s}, and ${a}.`}var oo={Subject:e=>e.subject,Effect:e=>n(v,{tone:e.deny?"bad":"good",children:e.deny?"deny":"allow"}),Verbs:e=>e.verbs.join(
", "),Scope:e=>n(p,{children:[e.exact?`exactly ${e.scope}`:e.scope||"everywhere"," ",e.participants&&n(v,{children:"for \
participants"}),e.as_user&&n(v,{children:"as the named user"})]})};function vr(e,t,o,s){if(e.participants&&(!s||s.startsWith(
"_")))return!1;let r=e.scope.split("{sub}").join(t);if(!e.deny&&r!==e.scope&&t.includes("/"))return!1;let i=!e.exact&&s.
startsWith(r.endsWith("/")?r:r+"/");if(r&&r!==s&&!i)return!1;let a=s==="_audit/admin"||s==="_audit/removals";return e.verbs.
includes(o)&&(e.deny||!a)||o==="inspect"&&e.deny&&e.verbs.includes("read")||o==="moderate"&&(e.verbs.includes("revise")||
e.verbs.includes("append-as"))?!0:e.verbs.includes("admin")||a&&e.verbs.includes("audit")}async function kr(e,t){let o=async(i,a)=>(await _(
"AccessService/ListAccess",{kind:i,owner:a,page_size:1e3},t)).records,s=(await o("ACCESS_KIND_ROLE_ASSIGNMENTS",e)).map(
i=>"role:"+i.role_assignment.role);return(await Promise.all([e,"role:everyone",...s].map(i=>o("ACCESS_KIND_GRANTS",i)))).
flat().map(i=>i.grant)}function Sr({principal:e,verb:t="read",timeline:o=""}){let[s,{caller:r}]=[te("admin"),me(ae)],i=e??
r.principal,a=w(async c=>{let l=await _("AccessService/Can",{principal:e,timeline:o},c);return{can:Fe(l,t),participation:Nn(
l,i,t,o),grants:s&&!i.startsWith("_")?await kr(i,c):void 0}},[e,t,o]);return n(T,{of:a,children:({can:c,participation:l,
grants:u})=>n(p,{children:[n(x,{tone:c?"good":"warn",children:[c?"Yes":"No",": ",i," ",c?"has":"lacks"," ",t," on ",o||"\
the cluster",". ",l]}),u?n(k,{name:"Reasons",rows:u.filter(d=>vr(d,i,t,o)),columns:oo,empty:"No grant applies."}):n("p",
{class:"soft",children:"Only an admin sees the grants behind this."}),n("p",{class:"soft",children:"Everything is denied\
 unless a grant allows it. A grant that denies wins, even over admin."}),n("pre",{children:R("can",t,o||!1,e&&`--princip\
al=${e}`)})]})})}var Rn=({params:e})=>n(b,{title:"Who may do what, and why",children:[n(V,{fields:{principal:{label:"Can\
 principal",hint:"you"},verb:{label:"do verb",hint:"read",required:!0},timeline:{label:"on timeline",hint:"the whole clu\
ster"}},values:e,button:"Ask",send:t=>j("access",t)}),e.verb&&n(Sr,{...e})]});async function xt(e,t){let{unconfirmed_members:o}=await _("AccessService/ChangeAccess",e,t);return o.length?`It is in fo\
rce, but not yet on ${o.join(", ")}.`:"It is in force on all members."}function Tt(e){let{token:t,buttons:o}=W(),s=w(r=>_(
"AccessService/ListAccess",{kind:e.kind,page_size:q,page_token:t},r),[t]);return n(b,{title:e.title,tools:e.tools,children:[
n(T,{of:s,children:({records:r})=>n(k,{name:e.title,rows:r.map(i=>i[e.field]),columns:e.columns})}),o(s.data?.next_page_token)]})}
var Cn=e=>(e.verbs??"").split(/[\s,]+/).filter(Boolean),En="only for participants",Mn="as the named user",Pn=e=>e.holds===
En,$n=e=>e.holds===Mn||void 0,Tr=n(L,{title:"Grant verbs",effect:"The subject is a principal, or role:NAME. For the whol\
e cluster use the command line.",fields:{subject:{label:"Subject",required:!0},verbs:{label:"Verbs",hint:"read,tail",required:!0},
scope:{label:"Scope",hint:"conv/",required:!0},holds:{label:"Holds",options:["in the whole scope",En,Mn]}},command:e=>R(
"grant",e.subject||"SUBJECT",Cn(e).join()||"VERBS",e.scope||"SCOPE",Pn(e)&&"--participants",$n(e)&&"--as-user"),run:(e,t)=>xt(
{grant:{subject:t.subject,verbs:Cn(t),scope:t.scope,participants:Pn(t),as_user:$n(t)}},e)}),xr=e=>n(L,{label:"Revoke",title:`\
Revoke ${e.verbs.join(", ")} of ${e.subject}`,effect:e.deny?"What other grants allow is then allowed again.":"Streams th\
at depend on it end.",command:()=>R("revoke",e.subject,e.verbs.join(),e.scope||"--everywhere",e.exact&&"--exact",e.deny&&
"--deny",e.participants&&"--participants",e.as_user&&"--as-user"),run:t=>xt({revoke:e},t)}),Ar=n(L,{title:"Create a key",
effect:"This page makes the key, and shows it once. The cluster gets only its hash.",fields:{name:{label:"Name",required:!0},
principal:{label:"Principal",required:!0},hours:{label:"Lifetime in hours",hint:"2160, or 90d",required:!0}},command:e=>R(
"key","create",e.name||"NAME",`--principal=${e.principal||"PRINCIPAL"}`,`--lifetime=${De(e.hours||"DURATION")}`),run:async(e,{
name:t,principal:o,hours:s})=>{if(!isSecureContext)throw new Error("the browser computes hashes only with https, or on l\
ocalhost");let[r,i]=["tmk_"+Be(),tt(s)],a={name:t,principal:o,lifetime:i,hash:be(await Zt(r))};return`${await xt({create_key:a},
e)} The key is ${r}`}}),Nr=({params:e})=>n(p,{children:[n(Rn,{params:e}),te("admin")?n(p,{children:[n(Tt,{title:"Grants",
kind:"ACCESS_KIND_GRANTS",field:"grant",tools:Tr,columns:{...oo,Actions:xr}}),n(Tt,{title:"Keys",kind:"ACCESS_KIND_KEYS",
field:"key",tools:Ar,columns:{Name:t=>t.name,Principal:t=>t.principal,Issued:t=>n(S,{of:t.issued_at}),Expires:t=>t.expires_at?
n(S,{of:t.expires_at}):"never",Actions:({name:t})=>n(L,{label:"Revoke",title:`Revoke the key ${t}`,effect:"It stops work\
ing, and its streams end.",command:()=>R("key","revoke",t),run:o=>xt({revoke_key:t},o)})}}),n("div",{class:"columns",children:[
n(Tt,{title:"Roles",kind:"ACCESS_KIND_ROLE_ASSIGNMENTS",field:"role_assignment",columns:{Principal:t=>t.principal,Role:t=>t.
role}}),n(Tt,{title:"Revoked credentials",kind:"ACCESS_KIND_REVOCATIONS",field:"revocation",columns:{Principal:t=>t.principal,
"Issued up to":t=>n(S,{of:t.not_before})}})]})]}):n("p",{class:"soft",children:"The lists of keys and grants need the ve\
rb admin."})]}),On=({params:e})=>me(ae).caller.method!=="anonymous"?n(Nr,{params:e}):n(b,{title:"You have not signed in",
children:[n("p",{children:["Keys and grants need a cluster with certificates, and a principal. See ",n("code",{children:"\
docs/operate/security.md"}),"."]}),n("div",{children:n("button",{onClick:()=>dispatchEvent(new Event("refused")),children:"\
Sign in"})})]});async function Rr(e){let t=AbortSignal.any([e,AbortSignal.timeout(Qt)]),o=await Promise.allSettled(C.nodes.map(c=>_("Arc\
hiveService/GetArchiveStatus",{},t,c))),s=o.flatMap(c=>c.status==="fulfilled"?[c.value]:[]),r=o.flatMap(c=>c.status==="r\
ejected"?[c.reason]:[]),i=s.find(({node:c})=>c?.leader)??s[0];if(!i)throw r[0];let a=o.flatMap((c,l)=>c.status==="fulfil\
led"?[]:[`The node at ${Ce(C.nodes[l])} is missing here: ${c.reason.message}.`]);return{status:i,nodes:s.flatMap(({node:c})=>c??
[]),errors:a}}var Ln=e=>e.runs!=="0"||e.garbage_objects!=="0"||e.policies>0;function In({garbage_since:e},t){return(Date.
parse(t.cluster_time??"")-Date.parse(e??""))/1e3>parseFloat(t.node?.grace??"")+3600}function Cr({status:e,nodes:t}){let o=[];
for(let{node_id:s,configured:r,failing_since:i,failure:a,damaged_reads:c}of t)if(!r&&Ln(e)?o.push([`${s} was started wit\
hout --archive.`,"TidemarkArchiveFails"]):i&&o.push([`The archive fails for ${s}${a&&": "+a}.`,"TidemarkArchiveFails"]),
c!=="0"){let l=P(c,"read");o.push([`Since its start, ${s} has met a lost or damaged object in ${l}.`,"TidemarkArchiveDam\
aged"])}return e.owners.some(s=>In(s,e))&&o.push(["Garbage is overdue. It may hold text that was removed.","TidemarkArch\
iveGarbageOverdue"]),o}function Pr({status:e,nodes:t,errors:o}){let s=Cr({status:e,nodes:t,errors:o}),r=new Set(t.map(i=>i.
location).filter(Boolean));return n(p,{children:[s.map(([i,a])=>n(x,{tone:"bad",children:[i," ",n(X,{alert:a})]})),r.size>
1&&n(x,{tone:"warn",children:"The nodes have different locations. They must lead to one place."}),o.map(i=>n(x,{tone:"wa\
rn",children:i})),n(b,{title:"Contents",children:n(ee,{of:{Location:r.size>0&&n("code",{children:[...r].join(", ")}),Entries:g(
e.entries),Objects:`${g(e.runs)}, with ${D(e.stored_bytes)}`,Garbage:P(e.garbage_objects,"object"),"Policies that archiv\
e":n("a",{href:U("policies"),children:e.policies||"none"}),"Timelines that wait":e.node?.leader&&g(e.node.waiting_timelines)}})})]})}
var $r={Node:e=>n(p,{children:[e.node_id," ",e.leader&&n(v,{children:"leader"})]}),Archive:e=>e.configured?e.failing_since?
n(p,{children:[n(v,{tone:"bad",children:"fails"})," since ",n(S,{of:e.failing_since})]}):n(v,{tone:"good",children:"no f\
ailure"}):n(v,{tone:"warn",children:"none"}),Grace:e=>e.configured&&N(e.grace),Cache:e=>D(e.cache_bytes),"Runs archived":e=>g(
e.archived_runs),"Runs thawed":e=>g(e.thawed_runs),Requests:e=>`${g(e.requests)}, ${g(e.failed_requests)} failed`},Er=({
id:e})=>n(L,{final:!0,verb:"admin",label:"Adopt",title:`Adopt ${e}`,effect:`This says that the cluster is gone for good.\
 This one then deletes those of its objects that it does not
      need itself. Never do it on a copy beside the live cluster.`,command:()=>R("archive","adopt",e),run:t=>_("ArchiveS\
ervice/AdoptArchive",{owner:e},t).then(()=>"It is adopted.")}),Mr=({status:e})=>n(b,{title:"Owners of objects",children:[
n("p",{class:"soft",children:"After a restore or a recovery, no object of the former cluster is deleted until it is adop\
ted."}),n(k,{name:"Owners",rows:e.owners,id:t=>t.id,empty:"No object was written yet.",columns:{Cluster:t=>n("code",{children:t.
id}),State:t=>t.own?"this cluster":t.adopted_at?n(p,{children:["adopted ",n(S,{of:t.adopted_at})]}):n(p,{children:[n(v,{
tone:"warn",children:"not adopted"})," ",n(Er,{...t})]}),"Oldest garbage":t=>n(S,{of:t.garbage_since}),"Deletion due":t=>n(
p,{children:[n(S,{of:t.deletion_due_at})," ",In(t,e)&&n(v,{tone:"bad",children:"overdue"})]})}})]}),Or=`tidemark archive\
 verify
tidemark archive thaw PREFIX
tidemark archive collect`,Bn=()=>n(T,{of:w(Rr,[],F),children:e=>!Ln(e.status)&&!e.nodes.some(t=>t.configured)?n(x,{children:[
"This cluster has no archive. To keep old messages in an object store, start all nodes with ",n("code",{children:"--arch\
ive"}),", and set a ",n("a",{href:U("policies"),children:"policy"})," that archives."]}):n(p,{children:[n(Pr,{...e}),n(b,
{title:"Nodes",children:[n(k,{name:"Nodes",rows:e.nodes,id:t=>t.node_id,columns:$r}),n("small",{class:"soft",children:"T\
he counts begin at each node's start."})]}),n(Mr,{status:e.status}),n(b,{title:"Long jobs",children:[n("p",{children:"Th\
e command line reads all objects, brings messages back, and looks for orphans."}),n("pre",{children:Or})]})]})});var qn=({of:e})=>e.setting_differences?.length?n(b,{title:"Settings that differ",tools:n(X,{alert:"TidemarkSettingsDiffe\
r"}),children:n(k,{name:"Settings that differ",rows:e.setting_differences,id:t=>t.flag,empty:"None.",columns:{Flag:t=>n(
"code",{children:t.flag}),"Nodes that agree":t=>t.groups.map(o=>`(${o.node_ids.join(", ")})`).join(" and "),"Unchanged f\
or":t=>N(t.unchanged_for)}})}):null,Dn=({of:e})=>e.deadlines?.length?n(b,{title:"Credentials to renew",tools:n(X,{alert:"\
TidemarkCredentialExpires"}),children:n(k,{name:"Credentials to renew",rows:e.deadlines,empty:"None.",columns:{Kind:t=>t.
kind,Name:t=>n("strong",{children:t.name}),"Held by":t=>t.holder,Expires:t=>n(S,{of:t.expires_at}),Left:t=>{let o=(Date.
parse(t.expires_at??"")-Date.parse(e.cluster_time??""))/1e3;return o>0?N(Math.ceil(o)):n(v,{tone:"bad",children:"expired"})}}})}):
null,At=({of:e})=>e?.backup_schedules?.length?n(b,{title:"Schedules of backups",tools:n(X,{alert:"TidemarkBackupOverdue"}),
children:n(k,{name:"Schedules of backups",rows:e.backup_schedules,id:t=>t.name,empty:"None.",columns:{Schedule:t=>n("str\
ong",{children:t.name}),State:t=>Ze(t,e)?n(v,{tone:"bad",children:"overdue"}):t.failed_at?n(v,{tone:"warn",children:"the\
 last run failed"}):n(v,{tone:"good",children:"on time"}),Every:t=>N(t.every),"Restore point":t=>t.restore_point?n(S,{of:t.
restore_point}):"none","Overdue after":t=>n(S,{of:t.due_at})}})}):null;var nt=class{#e;constructor(t){this.#e=Array.from(t,o=>o.charCodeAt(0))}raw(t){for(let o of t)this.#e.push(o);return this}fixed(t,o){
let s=atob(t??"");for(let r=0;r<o;r++)this.#e.push(s.charCodeAt(r)||0);return this}u32(t){return this.#e.push(t>>>24,t>>>
16,t>>>8,t),this}u64(t=0n){let o=BigInt(t);return this.u32(Number(BigInt.asUintN(32,o>>32n))).u32(Number(BigInt.asUintN(
32,o)))}text(t=""){let o=ge(t);return this.u32(o.length).raw(o)}async hash(t){return be((await Xt(new Uint8Array(this.#e))).
subarray(0,t))}},jn=e=>new nt(`tidemark timeline 1
`).raw(ge(e)).hash(16);async function Lr(e){if(e.revision)return e.revision.original_content_hash??"";if(e.withheld)return e.withheld.content_hash??
"";let t=Object.entries(e.attributes??{}).sort(([s],[r])=>wt(s,r)),o=new nt(`tidemark content 1
`).text(e.sender).text(e.type).u32(t.length);for(let[s,r]of t)o.text(s).text(r);return e.client_time?o.raw([1]).u64(Pe(e.
client_time)):o.raw([0]),o.raw(await Xt(yt(e.payload))).hash(32)}async function Ir(e,t){let{source:o,revises:s}=t;if(!o&&
s?.compacted)return t.digest??"";let r=new nt(`tidemark ${o?"reference":s?"revision":"message"} 1
`);return r.fixed(e,16).u64(t.seq_id).u64(t.server_time?Pe(t.server_time):1n<<63n).text(t.message_id),o?r.text(o.timeline).
u64(o.seq_id).fixed(o.digest,16):s?r.text(t.sender).u64(s.seq_id).u64(s.revision).fixed(s.content_hash,32):r.fixed(await Lr(
t),32).raw([0]),r.hash(16)}async function Fn(e,t){let o=await Ir(e,t).catch(()=>"");return!!o&&o===t.digest}var no=2e3,Br="which was trimmed or deleted, or edited after this inbox had left";function Se(e){let{data:t}=w(s=>_("Acc\
essService/Can",{timeline:e.timeline},s),[e.timeline]),o=t?Fe(t,e.verb):Le.on;return e.on||o?n(Y,{on:e.on,set:e.set,children:"\
Show payloads"}):t?n("span",{class:"soft",children:["Payloads need the verb ",e.verb,"."]}):null}function st(e){try{return new TextDecoder(
"utf-8",{fatal:!0}).decode(yt(e))}catch{return}}function qr({of:e}){let[t,o]=[st(e),D(cn(e))],s=i=>i.length>no?`${i.slice(
0,no)}\u2026 (${o})`:i;if(t!==void 0)return n("div",{class:"payload",children:s(t)});let r=ke(e.slice(0,2*no));return n(
"details",{children:[n("summary",{children:["Binary, ",o]}),n("pre",{children:s(r.replace(/.{8}/g,"$& "))})]})}var Nt=e=>Object.
entries(e).map(([t,o])=>`${t}=${o}`).join(`
`);function Dr({of:e}){let{timeline:t,source:o,revision:s,revises:r,silent:i,withheld:a,expires_at:c,thread_seq_id:l}=e,
u=s?.expired?"expired":"redacted",d=r?.compacted?"compacted":r?.superseded?"superseded":r?.gone&&"trimmed";return n(p,{children:[
o&&n("div",{children:o.gone?`From ${o.timeline} #${o.seq_id}, ${Br}`:n(p,{children:["From ",n(ne,{timeline:o.timeline,seq:o.
seq_id,children:[o.timeline," #",o.seq_id]})]})}),r&&!r.compacted&&n("div",{children:[r.expired?"Expiry of ":r.redacted?
"Redacts ":"Edits ",n(ne,{timeline:o?.timeline??t,seq:r.seq_id})]}),!r&&Number(l)>0&&n("div",{children:["In the thread o\
f ",n(ne,{timeline:o?.timeline??t,seq:l})]}),c&&!Hn(e)&&n("div",{children:["Expires ",n(S,{of:c})]}),i&&n(v,{children:"s\
ilent"}),a&&n(v,{tone:"warn",children:"expired"}),d&&n(v,{children:d}),s&&n(v,{tone:"warn",children:s.redacted?u:`revisi\
on ${s.revision}`})]})}var Hn=({source:e,revision:t,revises:o,withheld:s})=>s||e?.gone||t?.redacted||o?.redacted||o?.superseded||
o?.gone,Ee=({of:e,shown:t})=>n(p,{children:[n(Dr,{of:e}),t?n(p,{children:[n(qr,{of:e.payload}),n("div",{class:"payload s\
oft",children:Nt(e.attributes)})]}):!Hn(e)&&n("div",{class:"soft",children:"masked"})]});var Rt="_audit/admin",Ct=async(e,t,o)=>await _("TimelineService/Read",{timeline:Rt,limit:t,...e?{before_seq_id:e}:{newest:!0}},
o).catch(Ie(404))??null,so=n("p",{class:"soft",children:"There is no audit trail. Only a cluster with certificates keeps\
 one."});function ro(e){let[t,o]=[st(e.payload)??"",`: ${e.attributes.outcome}`];return t.endsWith(o)?t.slice(0,-o.length):
t}var rt={SeqId:e=>e.seq_id,Time:e=>n(S,{of:e.server_time,millis:!0}),Who:e=>n(p,{children:[e.sender,n("br",{}),n("small",
{class:"soft",children:[e.attributes.how," ",e.attributes.from]})]}),Act:e=>e.type,Outcome:({attributes:{outcome:e}})=>n(
v,{tone:e==="done"?"good":e==="begun"?"":"warn",children:e}),Detail:ro};async function Un(e,t){if(!isSecureContext)throw new Error(
"Not verified: the browser computes hashes only with https, or on localhost");for(let o of t.messages){if(o.revision||o.
revises||o.source||!await Fn(e,o))throw new Error(`The digest chain is broken at #${o.seq_id}`);e=o.digest}return e}function jr(){
let[e,t]=A(""),o=w(async s=>{let r=(await _("TimelineService/GetTimeline",{timeline:Rt},s)).timeline,i=r.first_seq_id===
"1"?await jn(Rt):r.trimmed_digest;for(let a=Number(r.first_seq_id),c=Number(r.last_seq_id);a<=c;){let l=Math.min(1e3,c-a+
1),u=await _("TimelineService/Read",{timeline:Rt,from_seq_id:String(a),limit:l},s);i=await Un(i,u),a+=u.messages.length||
l,t(`Verified up to ${g(a-1)} of ${g(c)}.`),await Ve(a<=c?500:0,s)}if(i!==r.digest)throw new Error("The digest chain doe\
s not end at the head");return r});return n(p,{children:[!o.data&&!o.error&&n("p",{class:"soft",children:e}),n(T,{of:o,children:s=>n(
x,{tone:"good",children:["The whole chain is intact, from #",s.first_seq_id," to #",s.last_seq_id,". It ends with ",n("c\
ode",{children:ke(s.digest)}),". Keep that elsewhere: whoever rewrites all disks can rewrite the chain."]})})]})}function Gn(){
let[e,t]=A(0),{token:o,buttons:s}=W(),r=w(async a=>{let c=await Ct(o,q,a);return c?{...c,broken:await Un(c.previous_digest,
c).then(()=>"",l=>l.message)}:null},[o]),i=r.data&&n("button",{onClick:()=>t(e+1),children:"Verify the whole trail"});return n(
b,{title:"Administrative acts",tools:i,children:[e>0&&n(jr,{},e),n(T,{of:r,children:a=>a?n(p,{children:[a.broken?n(x,{tone:"\
bad",children:[a.broken,"."]}):n(x,{tone:"good",children:"This browser has verified the digests of the entries on this p\
age."}),n(k,{name:"Acts",rows:a.messages.toReversed(),columns:rt})]}):so}),s(r.data?.has_more?r.data.first_seq_id:void 0)]})}var Wn=500,Fr=`tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`,Pt="rpc_backup_restore_point_timestamp_seconds";function le(e){let[,t,o,s,
r,i]=/^(.*?)(?:, up to index (\d+), (\d+) bytes, (?:complete as of (\S+)( if stored)?|may be stale))?$/s.exec(ro(e));return{
kind:t,index:o,size:s,complete:r,ifStored:i,stale:!!o&&!r}}async function io(e){let t;for(let[o,s]=["",0];s<Wn;s+=100){let r=await Ct(
o,100,e);for(let i of r?.messages.toReversed()??[]){if(i.type==="backup"&&i.attributes.outcome==="done"&&!le(i).stale&&!le(
i).ifStored){let{complete:a}=le(i);return a?{point:Date.parse(a)}:{noneSince:Date.parse(i.server_time)}}t=Date.parse(i.server_time)}
if(!r?.has_more)break;o=r.first_seq_id}return{noneSince:t}}function ao(e,t={}){let o=e.flatMap(c=>ye(c.metrics,Pt)),s=Math.
max(0,...e.map(({status:c})=>Date.parse(c?.restore_point??"")||0)),r=Math.max(t.point??0,s,...o.map(c=>1e3*c));if(r)return{
point:r,stored:s};let a=o.length>0&&o.length===z(e)?.members.length?Math.max(...e.map(({status:c})=>Date.parse(c?.started_at??
""))):NaN;return{noneSince:t.noneSince??(a||void 0)}}var co=({point:e,noneSince:t},o)=>(Date.parse(z(o)?.cluster_time??"")-
(e??t??NaN))/1e3;function lo({of:e,nodes:t}){let o=r=>n(S,{of:new Date(r).toISOString()}),s=co({point:e.stored},t);return e.
stored?n(p,{children:[o(e.stored),s>=0&&`, ${N(Math.round(s)||1)} ago`]}):e.point?n(p,{children:["not known; a backup of\
 ",o(e.point)," was sent, but not confirmed as stored"]}):n(p,{children:["not known",e.noneSince&&n(p,{children:["; no c\
omplete backup since ",o(e.noneSince)]})]})}function Hr(){let e=te("audit"),t=w(async s=>e?io(s):{}),o=w(s=>ce(s,RegExp(
Pt)));return n(T,{of:o,children:s=>{let r=ao(s,t.data);return n(p,{children:[n(x,{tone:r.stored?"":"warn",children:[n("s\
trong",{children:["Restore point: ",n(lo,{of:r,nodes:s}),"."]})," A restore brings back every write that was acknowledge\
d before that moment, if the files were kept. A backup that the audit trail lists as sent is not confirmed as stored unl\
ess it has moved the restore point."]}),n(At,{of:z(s)})]})}})}function Ur(e){let t=[],o=r=>[r.attributes.node,r.attributes.
from,r.sender,le(r).kind].join(),s=new Set;for(let r of e.filter(i=>i.type==="backup"||i.type==="restore").reverse()){if(r.
attributes.outcome!=="begun")s.add(o(r));else if(s.delete(o(r)))continue;t.push(r)}return t}var Gr={Time:rt.Time,Who:rt.
Who,Act:e=>n(p,{children:[e.type,n("br",{}),n("small",{class:"soft",children:le(e).kind})]}),Outcome:e=>e.type==="backup"&&
e.attributes.outcome==="done"?n(v,{tone:"",children:"sent"}):rt.Outcome(e),Node:e=>e.attributes.node,"Log index":e=>le(e).
index&&g(le(e).index),Size:e=>le(e).size&&D(le(e).size),"Complete as of":e=>{let{complete:t,stale:o}=le(e);return o?n(v,
{tone:"warn",children:"may be stale"}):t&&n(S,{of:t})}};function zn(){let{token:e,buttons:t}=W(),o=w(s=>Ct(e,Wn,s),[e]);
return n(p,{children:[n(Hr,{}),n(b,{title:"Backups and restores",children:[n(T,{of:o,children:s=>s?n(p,{children:[n("p",
{class:"soft",children:["From #",s.first_seq_id," to #",s.last_seq_id," of the audit trail."]}),n(k,{name:"Backups",columns:Gr,
empty:"None in this part of the trail.",rows:Ur(s.messages)})]}):so}),t(o.data?.has_more?o.data.first_seq_id:void 0)]}),
n(b,{title:"Take one",children:[n("p",{children:["A backup has every message, so only the command line takes one. See ",
n("code",{children:"tidemark backup --help"}),"."]}),n("pre",{children:Fr})]})]})}var Kn=20,Vn=["time","reads","writes"];async function Wr(e){let t;for(let o of[void 0,...C.nodes])try{return(await _("Cl\
usterService/Status",{busiest:Kn},e,o)).busiest}catch(s){let r=s instanceof B&&s.status===400,i=s instanceof B&&s.transient&&
o!==void 0;if(!r&&!i)throw s;t??=s}throw t}function Jn({params:e}){let t=Vn.find(i=>i===e.by)??"time",o=i=>parseFloat(i[t]??
"0"),s=i=>i.filter(o).sort((a,c)=>o(c)-o(a)).slice(0,Kn),r={Reads:i=>g(i.reads),Writes:i=>g(i.writes),Time:i=>N(i.time)};
return n(p,{children:[n("div",{class:"row",children:[n("span",{class:"soft",children:"Sort by"}),Vn.map(i=>n(Y,{on:i===t,
set:()=>j("busiest",{by:i}),children:i})),n(X,{alert:"who-makes-the-load"})]}),n(T,{of:w(Wr,[],F),children:({total:i,timelines:a,
callers:c,missing:l})=>n(p,{children:[l.map(u=>n(x,{tone:"warn",children:["Partial: the calls that ",u.node_id," has ser\
ved are missing: ",u.reason,"."]})),n("p",{class:"soft",children:["All calls of the last minute: ",P(i.reads,"read"),", ",
P(i.writes,"write"),","," ",N(i.time),". Time adds up how long the calls took, including their waits."]}),n(b,{title:"Ti\
melines",children:n(k,{name:"Busiest timelines",rows:s(a),id:u=>u.name,columns:{Timeline:u=>n(G,{id:u.name}),...r}})}),n(
b,{title:"Callers",children:n(k,{name:"Busiest callers",rows:s(c),id:u=>u.name,columns:{Caller:u=>u.name,...r}})}),n("p",
{class:"soft",children:n("code",{children:R("top",`--sort=${t}`)})})]})})]})}function zr(e){if(e instanceof B&&e.reason==="UPGRADE_INCOMPLETE")return null;throw e}var Vr=({of:e})=>n(ee,{of:{Unread:`${P(
e.unread,"message")} in ${P(e.unread_dialogs,"dialog")}`,Badge:`${P(e.badge,"message")} in ${P(e.badge_dialogs,"dialog")}\
, without the muted ones`}}),Kr=e=>n("div",{class:"row",children:[e.pinned&&n(v,{children:"pinned"}),e.muted&&n("span",{
children:[n(v,{children:"muted"}),e.muted_until&&n(p,{children:[" until ",n(S,{of:e.muted_until})]})]}),e.notification_level===
"NOTIFICATION_LEVEL_NAMED_MENTIONS"&&n(v,{children:"only mentions by name"}),e.notification_level==="NOTIFICATION_LEVEL_\
NOTHING"&&n(v,{children:"no notifications"}),e.threads&&e.threads.count!=="0"&&n(v,{children:P(e.threads.count,"unread t\
hread")}),e.marked_unread&&n(v,{children:"marked unread"}),e.hidden&&n(v,{children:"hidden"}),e.role==="PARTICIPANT_ROLE\
_UNSPECIFIED"&&n(v,{children:"no participant"})]});function Yn({user:e}){let[t,o]=A(!1),{token:s,buttons:r}=W(e,t),i={user:e,
with_hidden:t,page_size:q,page_token:s},a=w(c=>_("TimelineService/ListDialogs",i,c).catch(zr),[i]);return n(b,{title:`Di\
alogs of ${e}`,tools:n(Y,{on:t,set:o,children:"Hidden ones too"}),children:[n(T,{of:a,children:c=>c?n(p,{children:[c.totals&&
n(Vr,{of:c.totals}),n(k,{name:"Dialogs",rows:c.dialogs,id:l=>l.timeline,empty:"None that you may see.",columns:{Timeline:l=>n(
G,{id:l.timeline}),Unread:l=>g(l.unread),"Read up to":l=>`${g(l.read_seq_id)} of ${g(l.last_seq_id)}`,Active:l=>n(S,{of:l.
active_at}),State:Kr}})]}):n(x,{children:"The cluster is still building its dialogs. Ask again later."})}),r(a.data?.next_page_token),
n("pre",{children:R("dialogs",t&&"--hidden",e.startsWith("-")&&"--",e)})]})}var uo=({user:e})=>n("a",{href:U("conversations",{user:e}),children:e});function Xn(e){let{token:t,buttons:o}=W(e),s=w(async r=>{
let i={...e,page_size:q,page_token:t};return await _("TimelineService/ListParticipants",i,r).catch(Ie(404))??{participants:[],
next_page_token:""}},[e,t]);return{page:s,buttons:o(s.data?.next_page_token)}}var Zn={Role:e=>je(e.role),"Sees from":e=>`\
#${g(e.first_seq_id)}`,Joined:e=>n(S,{of:e.joined_at})};async function Qn(e,t){let{conversation:o}=await _("TimelineServ\
ice/SetParticipants",e,t);return o?`It is done. ${e.timeline} has ${P(o.count,"participant")}.`:"It is done."}var mo="al\
l messages";function es(e,t,o,s){return{fields:{...t,role:{label:"Role",options:kn},sees:{label:"Sees",options:[o,mo]},...!s.
user&&{earlier:{label:"Earlier messages are",options:["unread","read"]}}},values:s,command:({user:r=s.user,role:i,sees:a,
earlier:c})=>R("participants",e,`--add=${r||"USER"}`,`--role=${i}`,a===mo&&"--history=all",c==="read"&&"--mark-read"),run(r,{
user:i=s.user,role:a,sees:c,earlier:l}){let u=c===mo?"1":"0",d=l==="read";return Qn({timeline:e,add:[{user:i,role:Tn(a),
first_seq_id:u,mark_read:d}]},r)}}}var Jr=({timeline:e})=>n(L,{title:"Add a participant",effect:"The user gets what the \
grants for participants allow. History that it is given stays until it is removed.",...es(e,{user:{label:"User",required:!0}},
"new messages",{role:"writer"})}),Yr=({timeline:e,user:t,role:o})=>n("div",{class:"row",children:[n(L,{label:"Change",title:`\
Change the participant ${t}`,effect:"A participant keeps the history that it has. If the user has left meanwhile, this a\
dds it again.",...es(e,{},"the same messages",{user:t,role:je(o)})}),n(L,{label:"Remove",title:`Remove the participant ${t}`,
final:!0,effect:"Its subscriptions end, its read marks are deleted, and nothing that is written afterwards reaches it.",
command:()=>R("participants",e,`--remove=${t}`),run:s=>Qn({timeline:e,remove:[t]},s)})]}),Xr=({of:e})=>n(ee,{of:{Count:`${P(
e.count,"participant")}, in version ${e.version}`,"Fan-out":e.fan_out?"to the inbox of each participant":"off: participa\
nts read the timeline itself",Delivers:e.fan_out&&(e.always_fan_out?"every append":"the appends that ask for fan-out"),"\
Read marks":e.private_read_marks?"private":"shown to all participants",Deletions:e.private_deletions&&"private: nobody l\
earns that another has cleared or hidden the conversation",Threads:e.collapsed_threads&&"collapsed: replies count only f\
or their followers",Direct:e.direct&&"at most two participants, who can block each other",Reactions:e.quiet_reactions&&"\
quiet: only their sender and the author get them in the inbox","Allowed reactions":!!e.reaction_limits?.keys.length&&e.reaction_limits.
keys.join(" "),"Reactions of a user":!!e.reaction_limits?.per_user&&`at most ${e.reaction_limits.per_user} on one messag\
e`,"Becomes a channel":e.fan_out&&!!e.channel_above&&`above ${P(e.channel_above,"participant")}`}});function ts({timeline:e}){
let{page:t,buttons:o}=Xn({timeline:e}),s=w(i=>_("AccessService/Can",{timeline:e},i),[e]).data,r=!!t.data&&!!s?.verbs.includes(
"recipients");return n(b,{title:"Participants",tools:r&&n(Jr,{timeline:e}),children:[n(T,{of:t,children:i=>n(p,{children:[
i.conversation&&i.conversation.version!=="0"&&n(Xr,{of:i.conversation}),n(k,{name:"Participants",rows:i.participants,id:a=>a.
user,empty:"Nobody.",columns:{User:a=>n(uo,{user:a.user}),...Zn,...r&&{Actions:Yr}}})]})}),o]})}function Zr({user:e}){let{
page:t,buttons:o}=Xn({user:e});return n(b,{title:`Conversations of ${e}`,children:[n(T,{of:t,children:s=>n(k,{name:"Conv\
ersations",rows:s.participants,empty:"None that you may see.",columns:{Timeline:r=>n(G,{id:r.timeline}),...Zn}})}),o,n("\
pre",{children:R("participants",`--user=${e}`)})]})}var os=({params:{user:e}})=>n(p,{children:[n(V,{fields:{user:{label:"\
User",required:!0}},values:{user:e},button:"List",send:t=>j("conversations",t)}),e?n(p,{children:[n(Yn,{user:e}),n(Zr,{user:e})]}):
n("p",{class:"soft",children:"Name a user to see its dialogs, and where it is a participant."})]});var Qr=({role:e,first_seq_id:t})=>e==="PARTICIPANT_ROLE_UNSPECIFIED"?"was removed":`is a ${je(e)}, and sees from #${g(t)}`;
function ei({timeline:e,appended:t,participant:o,gone_seq_id:s,trimmed_first_seq_id:r,deleted_last_seq_id:i}){return o?n(
p,{children:[n(uo,{user:o.user})," ",Qr(o)]}):t?n(p,{children:["appended ",n(ne,{timeline:e,seq:t.seq_id})]}):s?`appende\
d #${s}, which is gone`:r?`trimmed before #${r}`:`deleted up to #${i}`}var ns=(e,t)=>Vt("/v1/changes",{...e,with_participants:!0},
t);async function ti(e,t,o){let s=o&&!o.more?{position:o.position}:{now:!0},r=await ns({...e,...s},t);return{changes:[...r.
changes.toReversed(),...o?.changes??[]].slice(0,q),position:r.position,more:"position"in s&&!r.caught_up}}async function oi(e,t,o){
let s=await ns({...e,position:t||void 0},o),[r,i]=[s.changes.slice(0,q),s.changes.length>q],a=i?r.at(-1).position:s.position;
return{changes:r,position:a,more:i||!s.caught_up}}function ss({params:{prefix:e}}){let[[t,o],[s,r]]=[A(!0),A(!1)],{token:i,
buttons:a}=W(e,t),c={prefix:e,without_content:!s},l=w((d,h)=>t?ti(c,d,h):oi(c,i,d),[c,t,i],t?F:0);return n(p,{children:[
n(V,{fields:{prefix:{label:"Prefix"}},values:{prefix:e},button:"List",send:d=>j("changes",d)}),n(b,{title:t?"From now on\
, newest first":"From the oldest that is kept",tools:n(p,{children:[n(Y,{on:t,set:o,children:"Live"}),n(Se,{verb:"change\
s",timeline:e,on:s,set:r})]}),children:[n(T,{of:l,children:({changes:d,more:h})=>n(p,{children:[t&&h&&n(x,{tone:"warn",children:"\
Changes come faster than this page takes them. It skips some."}),n(k,{name:"Changes",rows:d,id:f=>f.position,empty:"No c\
hange yet.",columns:{Timeline:f=>n(G,{id:f.timeline}),Change:ei,Time:f=>(f.appended??f.changed_at)&&n(S,{of:f.appended?.
server_time??f.changed_at,millis:!0}),Sender:f=>f.appended?.sender??f.actor,Content:f=>f.appended&&n(Ee,{of:f.appended,shown:s})}})]})}),
!t&&a(l.data?.more?l.data.position:void 0)]})]})}var He=e=>Number(e.uptime_millis);function ni(e,t){let[o,s]=[(He(t)-He(e))/1e3,[...t.bucket_seconds,1/0]],r=(i,a)=>Math.
max(0,Number(a)-Number(i));return t.stages.map(({stage:i,messages:a,buckets:c},l)=>{let u=e.stages[l];return{gateway:t.gateway,
stage:i,messages:a,seconds:o,rate:r(u.messages,a)/o,buckets:s.map((d,h)=>[d,r(u.buckets[h],c[h])])}})}function si(e){let t=he(
[]);return t.current=e.map(o=>[...(t.current.find(s=>s[0].gateway===o.gateway)??[]).filter(s=>He(s)<He(o)&&He(s)>He(o)-Qe),
o]),t.current.flatMap(o=>ni(o[0],o.at(-1)))}function rs({of:e}){let t=si(e.figures),o=r=>e.figures.find(i=>i.gateway===r),
s=r=>r===void 0?"\u2013":g(r);return n(p,{children:[n(b,{title:"Gateways",children:n(k,{name:"Gateways",rows:e.gateways,
empty:"No gateway is attached.",columns:{Gateway:r=>r,State:r=>e.silent_gateways.includes(r)?n(v,{tone:"bad",children:"s\
ilent"}):n(v,{tone:"good",children:"answers"}),Sessions:r=>s(o(r)?.sessions),Slow:r=>s(o(r)?.slow_sessions),Up:r=>N(Number(
o(r)?.uptime_millis)/1e3)}})}),t.length>0&&n(b,{title:"Delivery",children:[n(k,{name:"Delivery",rows:t,columns:{Gateway:r=>r.
gateway,Stage:r=>r.stage,"Since its start":r=>g(r.messages),"A second":r=>ve(r.rate),p50:r=>N(vt(.5,r.buckets)),p99:r=>N(
vt(.99,r.buckets)),Over:r=>N(r.seconds||NaN)}}),n("small",{class:"soft",children:"A message counts for each session. Tim\
es run from its append. Rates and times are of all sessions, since you opened this page, and five minutes at most."})]})]})}var $t=e=>`${e.user}#${e.device}`;function ri({of:e}){let t=w(async o=>{let{sessions:s}=await _("SessionService/ListSess\
ions",{user:e.user,limit:1e3},o),r=s.find(i=>i.device===e.device)?.subscriptions??[];return Promise.all(r.map(async i=>{
let a=await _("TimelineService/GetTimeline",{timeline:i.timeline,without_content:!0},o).catch(Ie(403,404));return{...i,head:a?.
timeline.last_seq_id}}))},[$t(e)]);return n(b,{title:`Position of ${$t(e)}`,children:n(T,{of:t,children:o=>n(k,{name:"Po\
sitions",rows:o,empty:"It follows no timeline.",columns:{Timeline:s=>n(G,{id:s.timeline}),"Pushed up to":s=>g(s.last_seq_id),
Head:s=>s.head?g(s.head):"empty, or not yours to see",Behind:s=>s.head&&g(BigInt(s.head)-BigInt(s.last_seq_id))}})})})}var ii=({
of:{user:e,device:t}})=>n(L,{verb:"admin",label:"Close",title:`Close the session of ${e}#${t}`,effect:"The device loses \
nothing, and may connect again. To keep it out, revoke its credentials.",command:()=>R("session","close",e,t),run:async o=>(await _(
"SessionService/CloseSession",{user:e,device:t},o)).found?"Its gateway was told to close it.":"The leader knows no such \
session."});function is({params:e}){let{user:t,timeline:o}=e,[[s,r],[i,a]]=[A(!1),A()],{token:c,buttons:l}=W(t,o,s),u={user:t,
timelines:o?[o]:[],slow_only:s,limit:q,with_figures:!0,...JSON.parse(c||"{}")},d=w(m=>_("SessionService/ListSessions",u,
m),[u],F),h=d.data?.truncated?d.data.sessions.at(-1):void 0,f=he(void 0);return f.current=d.data??f.current,n(p,{children:[
f.current&&n(rs,{of:f.current}),i&&n(ri,{of:i}),n(b,{title:"Sessions",tools:n(Y,{on:s,set:r,children:"Slow ones only"}),
children:[n(V,{fields:{user:{label:"User"},timeline:{label:"Follows timeline"}},values:e,button:"List",send:m=>j("device\
s",m)}),n(T,{of:d,children:({sessions:m})=>n(k,{name:"Sessions",rows:m,id:$t,columns:{User:y=>y.user,Device:y=>y.device,
Gateway:y=>`${y.gateway}, by ${y.transport}`,App:y=>y.app_version,Age:y=>N(Number(y.age_millis)/1e3),Unsent:y=>n(p,{children:[
D(y.unsent_bytes)," ",y.slow&&n(v,{tone:"warn",children:"slow"})]}),Actions:y=>n("div",{class:"row",children:[n("button",
{"aria-label":`Position of ${$t(y)}`,onClick:()=>a(y),children:"Position"}),n(ii,{of:y})]})}})}),l(h&&JSON.stringify({after_user:h.
user,after_device:h.device}))]})]})}var oe=e=>e.at(-1).nodes,Z=e=>t=>oe(t).filter(o=>e(s=>Ye(o.metrics,s),o)).map(o=>o.name),it=e=>t=>oe(t).filter((o,s)=>St(
t,s).some(e)).map(o=>o.name),as=e=>t=>oe(t).filter((o,s)=>e(t.map(r=>r.nodes[s]))).map(o=>o.name),cs=e=>oe(e).some(({status:t})=>t?.
leader_id),ai=e=>oe(e).some(({status:t})=>t?.backup_schedules?.some(o=>!Ze(o,t))),po=e=>1-e("disk_free_bytes")/e("disk_s\
ize_bytes"),ci=e=>oe(e).flatMap(({status:t})=>t?.standby?[]:t?.members??[]).filter(t=>!t.reachable&&!t.standby).map(t=>t.
node_id),ls=e=>t=>(z(oe(t))?.members??[]).filter(e).map(o=>o.node_id),li=e=>{let t=z(oe(e))?.members.filter(o=>o.standby&&
!o.reachable)??[];return oe(e).filter(o=>eo(o)&&!t.some(s=>s.node_id===o.name)).map(kt)},ds=e=>t=>{let o=z(oe(t));return(o&&
e(o))??[]},di=e=>t=>oe(t).flatMap(({metrics:o})=>(o?.get("job_held")??[]).map(s=>s.labels.name).filter(s=>e(r=>o.get(r)?.
find(i=>i.labels.name===s)?.value??NaN))),mi=[["TidemarkNodeDown","critical","A node does not answer.",li],["TidemarkMem\
berUnreachable","critical","A member is not reached by another one.",ci],["TidemarkNoLeader","critical","The cluster has\
 no leader, and takes no writes.",e=>z(oe(e))&&!cs(e)?["cluster"]:[]],["TidemarkStandstill","critical","A node has work,\
 and makes no progress.",as(e=>e.some(t=>ye(t.metrics,"raft_standstill_seconds").some(o=>o>5)))],["TidemarkDiskAlmostFul\
l","critical","A disk is more than 90 % full, or close to the reserve of its node.",Z(e=>po(e)>.9||e("disk_free_bytes")<
4*e("disk_reserve_bytes"))],["TidemarkSnapshotBlocked","critical","A node needs a snapshot, and cannot get one.",Z(e=>e(
"raft_snapshot_blocked")===1)],["TidemarkNodeRestarts","warning","A node ends and starts again and again.",as(e=>new Set(
e.flatMap(t=>t.status?.started_at??[])).size-1>2)],["TidemarkLeaderChanges","warning","The leader changes again and agai\
n.",it(e=>$e(e,"raft_leader_changes_total")>12)],["TidemarkFollowerLags","warning","A node is more than ten seconds behi\
nd the leader.",e=>cs(e)?Z(t=>t("raft_staleness_seconds")>10)(e):[]],["TidemarkFsyncSlow","warning","One in a hundred sy\
ncs of the log takes more than 100 ms.",it(e=>Xe([e],"raft_log_append_seconds")>.1)],["TidemarkDiskFilling","warning","A\
 disk is more than 80 % full.",Z(e=>po(e)>.8&&po(e)<=.9)],["TidemarkLittleRoomForSnapshot","warning","A node will soon h\
ave no room to receive a snapshot.",Z(e=>e("disk_free_bytes")<1.25*e("store_table_bytes")+e("disk_reserve_bytes"))],["Ti\
demarkCertificateExpires","warning","The certificate of a node expires within 14 days.",Z(e=>e("tls_expiry_timestamp_sec\
onds")-Date.now()/1e3<14*86400)],["TidemarkKeysUnusable","warning","A node cannot use its new TLS files, or read the key\
s for tokens.",Z(e=>e("tls_files_broken")===1||e("auth_token_keys_broken")===1)],["TidemarkInsecure","warning","Anybody \
who reaches a node can read and delete everything.",Z(e=>e("insecure")===1)],["TidemarkCallsRefused","warning","A node r\
efuses calls because too much is in flight.",it(e=>$e(e,"rpc_calls_refused_total")/e.seconds>.1)],["TidemarkClocksApart",
"warning","The clock of a member is more than 500 ms off.",ls(e=>Math.abs(parseFloat(e.clock_offset??""))-parseFloat(e.clock_error??
"")>.5)],["TidemarkRetentionHeldBack","warning","Nothing is deleted by age, because the clocks disagree.",Z(e=>e("raft_c\
lock_agreed")===0&&e("raft_is_leader")===1)],["TidemarkSnapshotInstallsRepeat","warning","A node needs one snapshot afte\
r the other.",e=>it(t=>$e(t,"raft_snapshots_installed_total")>2.5)(e,0).concat(Z(t=>t("raft_installs_since_caught_up")>1)(
e))],["TidemarkJobBehind","warning","A job of the leader keeps failing, or is more than an hour behind.",di(e=>e("job_fa\
iling_seconds")>900||e("job_oldest_due_seconds")>e("job_interval_seconds")+3600&&e("job_held")===0)],["TidemarkErasureOv\
erdue","warning","Removed text is not erased from a server's files in time.",Z(e=>e("erasure_pending_seconds")>e("erasur\
e_deadline_seconds"))],["TidemarkCacheTooSmall","warning","A cache of the store is too small.",e=>oe(e).flatMap(t=>(t.metrics?.
get("store_memory_short")??[]).filter(o=>o.value>.5).map(o=>`${t.name} (${o.labels.flag})`))],["TidemarkArchiveFails","w\
arning","A node cannot use the archive.",Z(e=>e("archive_failing_seconds")>0)],["TidemarkArchiveDamaged","critical","An \
object of the archive is lost or damaged.",it(e=>$e(e,"archive_damaged_reads_total")>0)],["TidemarkArchiveGarbageOverdue",
"warning","Removed text is not deleted from the archive in time.",Z((e,{metrics:t})=>ye(t,"archive_garbage_age_seconds").
some(o=>o>e("archive_grace_seconds")+3600))],["TidemarkArchiveIncomplete","critical","The object store lacks objects of \
the archive.",Z(e=>e("archive_missing_objects")>0)],["TidemarkArchiveComparisonOverdue","warning","The archive was not c\
ompared with its index in time.",Z(e=>e("archive_comparison_age_seconds")>e("archive_comparison_interval_seconds")+21600)],
["TidemarkArchiveUnclaimed","warning","A restored or recovered cluster only reads the archive.",Z(e=>e("archive_unclaime\
d")>0)],["TidemarkSettingsDiffer","critical","A setting that must be equal differs among the nodes.",ds(e=>e.setting_differences?.
filter(t=>parseFloat(t.unchanged_for??"")>900).map(t=>t.flag))],["TidemarkCredentialExpires","warning","A key, token, ce\
rtificate or revocation list expires soon.",e=>oe(e).flatMap(t=>t.metrics?.get("credentials_expiring")??[]).filter(t=>t.
value>0&&t.labels.kind!=="node-certificate").map(t=>t.labels.kind)],["TidemarkStandbyBehind","warning","A standby is mor\
e than a minute behind.",ls(e=>parseFloat(e.standby_lag??"")>60||e.standby&&!e.reachable)],["TidemarkBackupOverdue","war\
ning","A schedule has not stored its backup in time.",ds(e=>e.backup_schedules?.filter(t=>Ze(t,e)).map(({name:t})=>t))],
["TidemarkBackupTooOld","warning","No node has delivered a backup for 26 hours.",(e,t)=>t>26*3600&&!ai(e)?["cluster"]:[]]],
ui=3600,pi=[["TidemarkHookStopped","critical","No server works for a hook.",e=>e.status==="stopped"||e.status==="silent"],
["TidemarkHookLags","critical","A hook is more than five minutes behind.",e=>e.lag>300],["TidemarkHookGap","critical","A\
 hook has missed changes, and its backend must catch up by itself.",e=>e.gapAge<ui],["TidemarkHookFails","warning","A ho\
ok cannot deliver its events.",e=>e.status==="failing"],["TidemarkHookRefused","warning","The endpoint of a hook has ref\
used events for good.",e=>e.refused>0]],ms=["TidemarkNotScraped","TidemarkNodesDiffer","TidemarkComparisonTooOld","Tidem\
arkServerDown","TidemarkNoGateway","TidemarkGatewayDetached","TidemarkGatewayRefuses","TidemarkBeforeAppendFails","Tidem\
arkArrivalDrops","TidemarkArchiveBacklog","TidemarkSearchIndexFails"],fo=(...e)=>pi.map(([t,o,s,r])=>({name:t,severity:o,
summary:s,about:e.filter(r).map(i=>i.name)})).filter(t=>t.about.length),us=(e,...t)=>mi.map(([o,s,r,i])=>({name:o,severity:s,
summary:r,about:[...new Set(i(...t))]})).filter(o=>o.about.length).concat(fo(...e)).sort((o,s)=>o.severity.localeCompare(
s.severity));var Me="hooks/",ie=e=>typeof e=="string"?e:"",ps=e=>Number.isSafeInteger(e)?Number(e):0,Et=e=>Object(e);function fs({attributes:e}){
try{return Et(JSON.parse(e.state??""))}catch{return{}}}function fi(e,t){let o=fs(e),s=c=>(t-Date.parse(ie(c)))/1e3,r=s(o.
reported_at),i=!(r<=Number(o.lease_seconds)),a=Math.max(0,...Object.values(Et(o.streams)).map(c=>Number(Et(c).lag_seconds)||
0));return{name:e.timeline.slice(Me.length),status:o.stopped?"stopped":i?"silent":o.failing?"failing":"active",server:ie(
o.server),endpoint:ie(o.endpoint),prefix:ie(o.prefix),events:Array.isArray(o.events)?o.events.map(ie):[],reportedAt:ie(o.
reported_at),lag:o.stopped||i?a+Math.max(0,r):a,lastError:ie(o.last_error),lastErrorAt:ie(o.last_error_at),blocked:(Array.
isArray(o.blocked)?o.blocked:[]).map(Et).map(c=>({id:ie(c.id),type:ie(c.type),timeline:ie(c.timeline),held:c.held===!0})),
refused:ps(o.refused),gaps:ps(o.gaps),lastGapAt:ie(o.last_gap_at),gapAge:s(o.last_gap_at)}}var hi=e=>!e.timeline.includes(
"/",Me.length)&&"reported_at"in fs(e);async function Mt(e){let t={prefix:Me,page_size:1e3,without_content:!0},{timelines:o,
next_page_token:s}=await _("TimelineService/ListTimelines",t,e),[r,i]=[o.filter(hi),!!s];if(!r.length)return{hooks:[],more:i};
let a=performance.now(),{cluster_time:c}=await _("ClusterService/Status",{},e),l=(Date.parse(c??"")||Date.now())-(performance.
now()-a);return{hooks:r.map(u=>fi(u,l)),more:i}}var _i={active:"good",failing:"bad",stopped:"warn",silent:"bad"},hs=e=>`${Me}${e.name}/refused`,gi=e=>({title:"Send them\
 again",effect:"The hook's server posts the refused events again, after newer ones of their timelines. Those that the en\
dpoint still refuses are kept.",command:()=>R("hooks","resend",e.name),async run(t){let o={timeline:hs(e),without_content:!0},
s={resend:(await _("TimelineService/GetTimeline",o,t)).timeline.last_seq_id};return await _("TimelineService/UpdateTimel\
ine",{timeline:Me+e.name,set:s},t),`The server of ${e.name} is asked to send them.`}});function bi({hook:e}){let[t,o]=A(
!1),[s,r]=[Me+e.name,hs(e)],i=w(d=>_("AccessService/Can",{timeline:s},d)).data,a={timeline:r,newest:!0,limit:q,without_content:!t},
c=w(d=>_("TimelineService/Read",a,d),[t],F),l=n("span",{class:"soft",children:"masked"}),u=n(p,{children:[n(Se,{verb:"re\
ad",timeline:r,on:t,set:o}),i&&Fe(i,"recipients")&&n(L,{...gi(e)})]});return n(b,{title:"Refused events",tools:u,children:[
n(T,{of:c,children:({messages:d})=>n(k,{name:"Refused events",rows:d.toReversed(),id:h=>h.seq_id,columns:{Refused:h=>n(S,
{of:h.server_time,millis:!0}),Type:h=>h.type,Answer:h=>t?n("div",{class:"payload",children:h.attributes.answer}):l,Event:h=>t?
n("code",{class:"payload",children:st(h.payload)}):l}})}),e.refused>q&&n("p",{class:"soft",children:["The older ones are\
 in ",n(G,{id:r}),"."]})]})}function yi({hook:e}){return n(p,{children:[n(b,{title:`The hook ${e.name}`,children:[fo(e).
map(t=>n(x,{tone:t.severity==="critical"?"bad":"warn",children:[t.summary," ",n(X,{alert:t.name})]})),e.blocked.map(t=>n(
x,{tone:"warn",children:["The endpoint keeps failing on an event of the type ",t.type,t.timeline&&n(p,{children:[" in ",
n(G,{id:t.timeline})]}),".",t.held?" Only its timeline waits.":" Its whole stream waits."," To give it up, run ",n("code",
{children:R("hooks","skip",e.name,t.id)}),"."]})),n(ee,{of:{Endpoint:e.endpoint,Events:e.events.join(", "),Timelines:e.prefix?
`beginning with ${e.prefix}`:"all",Server:e.server,"Last report":n(S,{of:e.reportedAt}),Gaps:e.gaps>0&&n(p,{children:[g(
e.gaps),", the last at ",n(S,{of:e.lastGapAt})]})}})]}),e.refused>0&&n(bi,{hook:e})]})}function wi({hooks:e}){return n(k,
{name:"Hooks",rows:e,id:t=>t.name,empty:"No hook that you may see has run.",columns:{Hook:t=>n("a",{href:U("hooks",{name:t.
name}),children:t.name}),State:t=>n(v,{tone:_i[t.status],children:t.status}),Lag:t=>N(t.lag),Refused:t=>t.refused?n(v,{tone:"\
warn",children:P(t.refused,"event")}):"none","Last error":t=>t.lastError?n(p,{children:[n("div",{class:"payload",children:t.
lastError}),n("small",{class:"soft",children:n(S,{of:t.lastErrorAt})})]}):"none"}})}function _s({params:{name:e}}){return n(
T,{of:w(Mt,[],F),children:({hooks:t,more:o})=>{let s=e?t.find(r=>r.name===e):t[0];return n(p,{children:[n(b,{title:"All \
hooks",children:[n(wi,{hooks:t}),o&&n(x,{tone:"warn",children:["There may be more: see ",n("code",{children:R("hooks","s\
tatus")}),"."]}),n("small",{class:"soft",children:"The lag is the age of the oldest change that the endpoint may lack. T\
he last error stays after a recovery. A hook is silent if no server has reported within its lease."})]}),s&&n(yi,{hook:s},
s.name),e&&!s&&n(x,{tone:"warn",children:["There is no hook ",e," that you may see."]})]})}})}var vi=65536,ki=16384;async function gs(e,t){let o=Be(),s=(i,a=e,c=t)=>Promise.all(a.map(l=>_("ClusterService/Audit",{audit_id:o,
...i},c,l.path)));async function r(i){await s({arm:i}),await s({advance:i},e.slice(0,1));let[a,c,l,u]=["",vi,0,0];for(;;){
let d=await s({part:{after_key:a,max_records:c}}),h=d[0];if(d.every(f=>f.digest===h.digest&&f.records===h.records&&f.more===
h.more)){if([a,l,u]=[h.last_key,l+Number(h.records),u+Number(h.bytes)],!h.more)break}else if(c>1)c/=2;else{let f=d.map((m,y)=>`${e[y].
name} has ${m.last_is||"nothing"}`);throw new Error(`the nodes differ: ${f.join("; ")}. See the runbook TidemarkNodesDif\
fer`)}}return`No difference: ${P(e.length,"node")} with the same ${P(l,"record")} (${D(u)}) at log index ${g(i)}.`}try{for(let i=256;;i*=
4){let a=(await s({end:!0})).map(c=>Number(c.applied_index));try{return await r(String(Math.max(...a)+i))}catch(c){if(!(c instanceof
B)||![400,409].includes(c.status)||i>=ki)throw c}}}finally{await s({end:!0},e,new AbortController().signal).catch(()=>{})}}var Si={id:{label:"Id of the new node",required:!0},dir:{label:"Its empty data directory",required:!0},client:{label:"Cl\
ient address",required:!0},raft:{label:"Raft address",required:!0},http:{label:"HTTP address",required:!0}},bs=e=>e.replace(
/:\d*$/,"");function Ti({raft_address:e},t){let o=r=>`${bs(e)}:${Number(e.split(":").at(-1))+r}`,s=t.length+1;for(;t.some(
r=>r.node_id===`n${s}`);)s++;return{id:`n${s}`,dir:"/var/lib/tidemark/data",client:o(-1),raft:e,http:o(1)}}function xi(e,t,o,s){
let[r,i]=[s.id??"",t.filter(l=>l.reachable).map(l=>l.client_address)],a=new Set([s.client,s.http].map((l="")=>`--host=${bs(
l).replace(/[[\]]/g,"")}`)),c=[`--tls-cert=certs/node-${r}.crt`,`--tls-key=certs/node-${r}.key`,"--tls-ca=certs/ca.crt",
"--tls-crl=certs/ca.crl"];return[R("member","remove",e.node_id),"# Then you run, with the other settings of your nodes:",
...o?[R("cert","node",r,...a)]:[],R("serve",`--node-id=${r}`,`--data-dir=${s.dir}`,`--listen=${s.client}`,`--raft-listen\
=${s.raft}`,`--http-listen=${s.http}`,...o?c:[],`--join=${i}`)].join(`
`)}async function Ai(e,t,o){for(;;await Ve(F,t)){let s=z(await ce(t))?.members??[],r=s.find(i=>i.node_id===e);if(r?.reachable&&
we(r))return`${e} has joined, has caught up, and votes. The members are ${s.map(i=>i.node_id).join(", ")}.`;o(s.length?r?
r.reachable?`${e} has joined, and catches up. Its lag is ${g(r.lag)}.`:`${e} has joined, but the members do not reach it\
 at ${r.raft_address}.`:`Start ${e} now. Waiting for it to join.`:"No node answers.")}}function ys({member:e,members:t}){
let[o,s]=[e.node_id,me(ae).caller.method!=="anonymous"];return n(L,{final:!0,label:"Replace",title:`Replace ${o}`,fields:Si,
values:Ti(e,t),effect:`This removes ${o} for good: its data directory can never come back. If it is only stopped, start \
it
        instead. You then start the new node, and this dialog watches it until it votes.`,command:r=>xi(e,t,s,r),run:async(r,{
id:i},a)=>{if(t.some(c=>c.node_id===i&&c!==e))throw new Error(`${i} is a member already`);return await _("ClusterService\
/RemoveMember",{node_id:o},r),`${o} is removed. ${await Ai(i,r,c=>a(`${o} is removed. ${c}`))}`}})}var ho={Member:e=>n("strong",{children:e.node_id}),Role:e=>e.leader?"leader":we(e)?"voter":e.standby?"standby":"non-vote\
r",State:e=>e.reachable?e.stalled?n(v,{tone:"bad",children:"stalled"}):e.drained?n(v,{tone:"warn",children:"drained"}):e.
behind_reason||e.transfer?n(v,{tone:"warn",children:"behind"}):n(v,{tone:"good",children:"reachable"}):n(v,{tone:"bad",children:"\
unreachable"}),Applied:e=>e.reachable&&g(e.applied_index),Lag:e=>e.standby_lag?N(e.standby_lag):e.reachable&&g(e.lag),Clock:e=>e.
reachable&&e.clock_error&&`${N(e.clock_offset)} \xB1 ${N(e.clock_error)}`},_o=({of:e})=>n(p,{children:e.members.filter(t=>!t.
reachable).map(t=>{let o=(Date.parse(e.cluster_time??"")-Date.parse(t.last_heard_at??""))/1e3;return n(x,{tone:"warn",children:[
t.last_heard_at?n(p,{children:[t.node_id," was last heard at ",n(S,{of:t.last_heard_at}),", ",N(Math.round(o))," ago."]}):
`${e.node_id} does not know when ${t.node_id} was last up.`,t.unreachable_reason&&` ${e.node_id} reports: ${t.unreachable_reason}\
.`," ","If it is only stopped or rebooting, start it: it catches up by itself. Replace it only if its disk is lost. ",n(
X,{alert:"TidemarkMemberUnreachable"})]})})});function Ni(e){let[t,o,s]=[Number(e.done_bytes),Number(e.total_bytes),Number(
e.bytes_per_second)];return[o?`${Math.min(100,Math.floor(100*t/o))}%, ${D(t)} of ${D(Math.max(t,o))}`:D(t),s&&`${D(s)}/s`,
s&&t<o&&`about ${N(Math.ceil((o-t)/s))} left`].filter(Boolean).join(", ")}var go=({of:e})=>n(p,{children:e.members.filter(
t=>t.transfer||t.reachable&&t.behind_reason).map(t=>n(x,{tone:"warn",children:[t.node_id," ",t.transfer?`receives a snap\
shot: ${Ni(t.transfer)}`:`does not keep up: ${t.behind_reason}`,"."]}))}),Ri=async(e,t)=>`${(await _("ClusterService/Tra\
nsferLeadership",{node_id:e},t)).leader_id} leads now.`;async function Ci(e,t){let{members:o}=await _("ClusterService/Re\
moveMember",{node_id:e},t);return`${e} is removed. The members are ${o.map(s=>s.node_id).join(", ")}.`}async function Pi(e,t,o){
let{streams:s}=await _("ClusterService/Drain",{node_id:e},o,t.path);return`${e} is drained, and has sent ${P(s,"stream")}\
 to other nodes. You can stop it now.`}function $i({member:e,members:t,node:o}){let s=e.node_id,r=o?"":" This page does \
not reach it.";return n("div",{class:"row",children:[!we(e)&&!e.standby&&n(L,{label:"Promote",title:`Promote ${s}`,effect:"\
It gets a vote. It must have caught up.",command:()=>R("member","promote",s),run:i=>_("ClusterService/PromoteMember",{node_id:s},
i).then(()=>`${s} votes now.`)}),we(e)&&e.reachable&&!e.leader&&!e.drained&&n(L,{label:"Hand over",title:`Make ${s} the \
leader`,effect:"Writes pause for a moment.",command:()=>R("leader","transfer",s),run:i=>Ri(s,i)}),e.reachable&&!e.drained&&
n(L,{label:"Drain",title:`Prepare ${s} for a stop`,command:()=>R("member","drain",s),effect:"It gives up leadership, is \
not ready, and sends its clients away. It keeps its vote."+r,run:o&&(i=>Pi(s,o,i))}),e.drained&&n(L,{label:"Resume",title:`\
Let ${s} serve again`,command:()=>R("member","resume",s),effect:"It is ready again, and takes clients."+r,run:o&&(i=>_("\
ClusterService/Drain",{node_id:s,resume:!0},i,o.path).then(()=>`${s} serves again.`))}),e.reachable&&n(L,{label:"Snapsho\
t",title:`Take a snapshot of ${s}`,effect:"It makes its state durable, and shortens its log."+r,command:()=>R("snapshot",
"--endpoints",e.client_address),run:o&&(async i=>{let{index:a}=await _("ClusterService/TakeSnapshot",{},i,o.path);return`${s}\
 has a snapshot at log index ${g(a)}.`})}),!e.reachable&&we(e)&&n(ys,{member:e,members:t}),n(L,{final:!0,label:"Remove",
title:`Remove ${s} for good`,effect:"Its data directory can never come back.",command:()=>R("member","remove",s),run:i=>Ci(
s,i)})]})}var Ei=()=>n(L,{verb:"member",title:"Add a member",effect:"It gets no vote yet. A node that is started with --\
join needs none of this.",fields:{id:{label:"Node id",required:!0},raft:{label:"Raft address",required:!0}},command:e=>R(
"member","add",e.id||"NODE-ID",e.raft||"HOST:PORT"),run:(e,t)=>_("ClusterService/AddMember",{node_id:t.id,raft_address:t.
raft},e).then(()=>`${t.id} is a member without a vote. Promote it when it has caught up.`)});function Mi({members:e,nodes:t}){
let o=e.filter((s,r)=>!t[r]).map(s=>s.node_id).join(", ");return n(L,{verb:"audit",title:"Compare all members",command:()=>R(
"audit","--state"),effect:o?`This page does not reach ${o}. Use the command, or tidemark console with all nodes.`:"Each \
member reads all its data at one log index. Clients can write meanwhile.",run:o?void 0:s=>gs(t,s)})}function ws(){let e=te(
"member");return n(T,{of:w(t=>ce(t),[],F),children:t=>{let o=z(t);if(!o){let c=t.map(l=>`${kt(l)}: ${l.error.message}`).
join("; ");return n(x,{tone:"bad",children:[qe(t),". ",c,". Trying again."]})}let{members:s}=o,r=c=>t.find(l=>l.status?.
node_id===c.node_id),i=s.filter(we),a=i.filter(c=>c.reachable&&!c.behind_reason).length-(Math.floor(i.length/2)+1);return n(
p,{children:[n(x,{tone:a>0?"good":a?"bad":"warn",children:a>0?`The cluster survives the loss of ${a} of its ${i.length} \
voters.`:a?"A majority of the voters is not reachable, or does not keep up.":"The next loss of a voter stops all writes."}),
n(b,{title:"Configuration",tools:n(p,{children:[n(Ei,{}),n(Mi,{members:s,nodes:s.map(r)})]}),children:[n(k,{name:"Member\
s",rows:s,id:c=>c.node_id,columns:{...ho,Raft:c=>c.raft_address,...e&&{Actions:c=>n($i,{member:c,members:s,node:r(c)})}}}),
n(_o,{of:o}),n(go,{of:o}),!e&&n("p",{class:"soft",children:"Changing members needs the verb member."})]})]})}})}function Ue(e){let t=Number(e.has)?Number(e.has)<Number(e.of??0)?"partly":"reached":"";return n("li",{class:t,children:[
n("h3",{children:e.name}),n("strong",{children:e.figure??g(e.has)+(e.of===void 0?"":` of ${g(e.of)}`)}),n("ul",{children:e.
children})]})}function Oi({of:e}){let[t,o]=[e.message,te("audit")],s=r=>e.cursors.filter(i=>!r||BigInt(i.read_seq_id)>=BigInt(
t.seq_id)).map(i=>n("li",{children:i.reader}));return n("ol",{class:"way",children:[n(Ue,{name:"Log entry",has:1,figure:e.
log_index==="0"?"not known":g(e.log_index),children:n("li",{children:"committed"})}),n(Ue,{name:"Replicas",has:e.replicas.
filter(r=>r.has_message).length,of:e.replicas.length,children:e.replicas.map(r=>n("li",{children:[r.node_id," ",n(v,{tone:r.
has_message?"good":r.reachable?"warn":"bad",children:r.has_message?"has it":r.reachable?"behind":"unreachable"})]}))}),n(
Ue,{name:"Inboxes",has:e.inbox_count,children:e.inboxes.map(({inbox:r,seq_id:i,gone:a})=>n("li",{children:a?`${r}, trimm\
ed`:n(ne,{timeline:r,seq:i,children:[r," #",i]})}))}),n(Ue,{name:"Pushed to",has:e.pushed_to.length,figure:o?void 0:"not\
 known",children:[e.pushed_to.map(r=>n("li",{children:[r.user,"#",r.device," ",n("span",{class:"soft",children:["at ",r.
gateway]})]})),n("li",{class:"soft",children:o?"of the sessions that are open":"needs the verb audit"})]}),n(Ue,{name:"S\
tored by",has:e.delivered_count,of:e.cursor_count,children:s(!1)}),n(Ue,{name:"Read by",has:e.read_count,of:e.cursor_count,
children:s(!0)})]})}function Li({reach:e,first_seq_id:t}){return{REACH_NEVER_TOOK_PART:"is no participant, and no remova\
l is on record",REACH_REMOVED:"was removed",REACH_JOINED_LATER:`joined later, at #${t}`,REACH_MARKED_AT_JOIN:"got it as \
history from before the join",REACH_CLEARED:"has cleared it",REACH_NOT_FETCHED:"has not fetched it from the timeline. To\
 see the inbox, you need inspect on it",REACH_NOT_IN_INBOX:"did not get it in the inbox, and no device has fetched it",REACH_IN_INBOX:"\
got it in the inbox, but no device has fetched it",REACH_DELIVERED:"has it on a device",REACH_READ:"has read it"}[e]??e}
function Ii({of:{timeline:e,seq_id:t}}){return n(T,{of:w(o=>_("TimelineService/Get",{timeline:e,seq_id:t},o)),children:({
message:o})=>n(p,{children:[n(Ee,{of:o,shown:!0}),n("small",{children:["Digest ",n("code",{children:ke(o.digest)})]})]})})}
function Bi({of:{log_index:e,message:t}}){let[o,s]=[Date.parse(t.server_time),n("code",{children:["tidemark.log_index=",
e]})],r=C.trace_url.replaceAll("{log_index}",e).replaceAll("{from}",String(o-6e4)).replaceAll("{to}",String(o+6e4));return n(
p,{children:["If it was traced: ",r?n("a",{href:r,target:"_blank",rel:"noreferrer",children:s}):s]})}function qi({timeline:e,
seq:t,id:o,user:s}){let[[r,i],[a,c]]=[A(!1),A(0)],l=w(u=>_("TimelineService/Explain",{timeline:e,seq_id:t,message_id:o,user:s,
max_items:q,without_content:!0},u),[a]);return n(T,{of:l,children:u=>{let d=u.message,h=d.revision&&d.revision.seq_id!==
"0"?d.revision:void 0;return n(p,{children:[n(b,{title:"Its way",tools:n("button",{onClick:()=>c(a+1),children:"Ask agai\
n"}),children:[u.user&&n("p",{children:[n("strong",{children:s})," ",Li(u.user),"."]}),n(Oi,{of:u}),u.truncated&&n(x,{children:[
"All are counted, but at most ",q," inboxes and readers are named."]}),n("small",{class:"soft",children:"Stored and read\
 go by the cursors of this timeline. An inbox has its own."})]}),n(b,{title:"The message",tools:n(Se,{verb:"read",timeline:e,
on:r,set:i}),children:n(ee,{of:{Timeline:n(G,{id:d.timeline}),SeqId:d.seq_id,"Message id":d.message_id,Sender:d.sender,Type:d.
type,Content:r?n(Ii,{of:d}):n(Ee,{of:d,shown:!1}),"Client time":d.client_time&&n(S,{of:d.client_time,millis:!0}),"Server\
 time":n(S,{of:d.server_time,millis:!0}),"Last revision":h&&n(p,{children:[n(ne,{timeline:d.source?.timeline??d.timeline,
seq:h.seq_id}),", ",n(S,{of:h.time})]}),Trace:u.log_index!=="0"&&n(Bi,{of:u}),Command:n("code",{children:R("explain",d.timeline,
"--seq",d.seq_id)})}})})]})}})}var vs=({params:e})=>n(p,{children:[n(V,{fields:{timeline:{label:"Timeline",required:!0},
seq:{label:"SeqId"},id:{label:"or message id"},user:{label:"For the user"}},values:e,button:"Explain",send:t=>j("message",
t)}),e.timeline?n(qi,{...e},JSON.stringify(e)):n("p",{class:"soft",children:"Name a message to see its way from the log \
to the devices."})]});var Di=20;function ji({of:e}){return e.failure?n(p,{children:[n(v,{tone:"bad",children:"failing"})," for ",N(e.failing_for),
": ",e.failure]}):e.held_reason?n(p,{children:[n(v,{tone:"warn",children:"held"})," ",e.held_reason]}):n(v,{tone:"good",
children:e.backlog==="0"?"idle":"working"})}function Fi(){return n(T,{of:w(t=>_("ClusterService/ListUserErasures",{page_size:Di},
t),[],5*F),children:({erasures:t,next_page_token:o})=>n(p,{children:[n(k,{name:"Erasures that have not ended",rows:t,id:s=>s.
user,columns:{User:s=>s.user,"Requested by":s=>s.requested_by,Started:s=>n(S,{of:s.erasure?.started_at}),Messages:s=>g(s.
erasure?.messages??0),"Waits for":s=>s.erasure?.outage}}),o&&n("p",{class:"soft",children:[n("code",{children:"tidemark \
erase-user --list"})," shows the others."]})]})})}function ks({of:e}){let t=te("audit"),{jobs:o}=e,s=r=>`${N(Math.max(1,
Math.round((Date.parse(e.cluster_time??"")-Date.parse(r))/1e3)))} ago`;return n(b,{title:"The leader's jobs",children:[n(
k,{name:"Jobs",rows:o,id:r=>r.name,empty:"Not known.",columns:{Job:r=>n("strong",{children:r.name}),Backlog:r=>g(r.backlog)+
(r.backlog_is_lower_bound?"+":""),"Oldest due":r=>N(r.oldest_due_age),"Last success":r=>r.last_success_at?s(r.last_success_at):
"\u2013",Failures:r=>g(r.failures),State:r=>n(ji,{of:r})}}),e.jobs_unknown_reason&&n(x,{tone:"warn",children:[e.node_id,
": ",e.jobs_unknown_reason,"."]}),t&&o.some(r=>r.name==="user-erasure"&&r.backlog!=="0")&&n(Fi,{})]})}var Hi=new RegExp(`^(${["insecure","disk_.*","tls_.*","auth_token_keys_broken","rpc_(messages_appended|calls_refused)_to\
tal","raft_(commit|log_append)_seconds_bucket","raft_(staleness|standstill)_seconds","raft_(is_leader|clock_agreed)","ra\
ft_(leader_changes|snapshots_installed)_total","erasure_.*","store_memory_short",Pt,"archive_(failing|garbage_age|grace)\
_seconds","archive_damaged_reads_total","credentials_expiring","job_(oldest_due_seconds|interval_seconds|failing_seconds\
|held)","raft_installs_since_caught_up","archive_(missing_objects|unclaimed|comparison_(age|interval)_seconds)","raft_sn\
apshot_blocked","store_table_bytes"].join("|")})$`);async function Ui(e,t=[]){let o=await ce(e,Hi),s=performance.now();return[
...t.filter(r=>r.millis>s-Qe),{millis:s,nodes:o}]}var Gi=(e,t)=>e.length?Je(e.map(o=>$e(o,t)/o.seconds)):NaN,Wi=({nodes:e})=>Math.
max(...(z(e)?.members??[]).filter(t=>t.reachable).map(t=>Number(t.lag))),zi=[["Appends a second",e=>Gi(e,"rpc_messages_a\
ppended_total"),ve],["Commit, p99",e=>Xe(e,"raft_commit_seconds"),N],["Fsync, p99",e=>Xe(e,"raft_log_append_seconds"),N],
["Largest lag, entries",(e,t)=>Wi(t),ve]];function Vi(e){let[t,[o,s]]=[e.points[0][0],e.points.at(-1)],r=Math.max(...e.points.
map(([,c])=>c).filter(Number.isFinite)),i=Math.max(o-t,10*F),a=e.points.map(([c,l],u)=>{let d=e.points[u-1],h=d&&Number.
isFinite(d[1])&&c-d[0]<5*F,f=`${100-100*(o-c)/i} ${100-100*l/(r||1)}`;return Number.isFinite(l)?`${h?"L":"M"}${f}h0`:""});
return n("figure",{class:"tile",children:[n("figcaption",{children:e.name}),n("strong",{children:e.format(s)}),n("svg",{
viewBox:"0 0 100 100",preserveAspectRatio:"none","aria-hidden":"true",children:n("path",{d:a.join("")})}),n("small",{class:"\
soft",children:Number.isFinite(r)?`peak ${e.format(r)} in ${N(Math.ceil((o-t+1)/1e3))}`:"nothing measured yet"})]})}function Ki({
history:e}){let t=e.map(({nodes:o},s)=>o.flatMap((r,i)=>St(e.slice(Math.max(0,s-1),s+1),i)));return n("div",{class:"tile\
s",children:zi.map(([o,s,r])=>n(Vi,{name:o,format:r,points:e.map((i,a)=>[i.millis,s(t[a],i)])}))})}function Ji({alerts:e,
backups:t,hooksError:o}){return n(b,{title:"Alerts that would fire",tools:n("a",{href:U("runbook"),children:"All runbook\
s"}),children:[n("div",{"aria-live":"polite",children:n(k,{name:"Alerts",rows:e,id:s=>s.name,empty:"None.",columns:{Severity:s=>n(
v,{tone:s.severity==="critical"?"bad":"warn",children:s.severity}),Alert:s=>n(p,{children:[n("strong",{children:s.name}),
n("br",{}),s.summary]}),About:s=>s.name==="TidemarkBackupTooOld"?n(p,{children:["Restore point: ",t]}):s.about.join(", "),
Runbook:s=>n(X,{alert:s.name})}})}),o&&n("p",{class:"soft",children:["The alerts of hooks may be missing or old: ",o.message,
"."]}),n("small",{class:"soft",children:["Only Prometheus can judge ",ms.join(", "),"."]})]})}function Yi({status:e,error:t}){
return e?[e.not_serving_reason.startsWith("this node is a standby")?"":e.not_serving_reason,e.sparing_reason,e.retention_held_reason,
...e.warnings,e.upgrade_held_reason&&`the upgrade is not complete: ${e.upgrade_held_reason}`,t?`its metrics are missing,\
 so most alerts cannot fire for it: ${t.message}`:""].filter(Boolean):[t.message]}var bo=(e,t)=>n(p,{children:[e,n("br",
{}),n("small",{class:"soft",children:t})]});function Xi({nodes:e}){let t=z(e),o=s=>r=>{let i=e.find(({status:a})=>a?.node_id===
r.node_id);return i&&s(i.status,i)};return n(b,{title:"Members",children:[n(k,{name:"Members",rows:t?.members??[],id:s=>s.
node_id,empty:"Not known.",columns:{...ho,Log:o(s=>bo(`${g(s.first_log_index)} to ${g(s.last_log_index)}`,s.snapshot_index===
"0"?"no snapshot":`snapshot at ${g(s.snapshot_index)}`)),Data:o((s,{metrics:r})=>bo(D(s.disk_used_bytes),`${D(s.disk_free_bytes)}\
 of ${D(Ye(r,"disk_size_bytes"))} free`)),Certificate:o((s,{metrics:r})=>{if(!r)return"not known";let i=Ye(r,"tls_expiry\
_timestamp_seconds")-Date.now()/1e3;return Number.isNaN(i)?"none":i<0?"expired":`${N(i)} left`}),Version:s=>s.reachable&&
bo(s.version,o(r=>n("span",{title:r.started_at,children:["up ",N(Math.round((Date.parse(r.cluster_time??"")-Date.parse(r.
started_at??""))/1e3))]}))(s))}}),t&&n(p,{children:[n(_o,{of:t}),n(go,{of:t})]}),e.flatMap(s=>Yi(s).map(r=>n(x,{tone:"wa\
rn",children:[s.name,": ",r]})))]})}function Ss(){let e=te("audit"),t=w(async s=>e?io(s):{},[],Qe).data,o=w(Mt,[],5*F);return n(
T,{of:w(Ui,[],F),children:s=>{let{nodes:r}=s.at(-1),i=ao(r,t),[a,c]=[z(r),us(o.data?.hooks??[],s,co(i,r))],l=n(lo,{of:i,
nodes:r});return n(p,{children:[n(x,{tone:a?.leader_id?c.length?"warn":"good":"bad",children:[a?a.leader_id?`${a.leader_id}\
 leads, in term ${a.term}.`:"The cluster has no leader.":qe(r)+".",c.length>0&&` ${P(c.length,"alert")} would fire.`]}),
n(Ji,{alerts:c,backups:l,hooksError:o.error}),a&&n(p,{children:[n(qn,{of:a}),n(Dn,{of:a})]}),n(Ki,{history:s}),a&&a.members.
length>C.nodes.length&&n("p",{class:"soft",children:["Charts, disks and certificates are those of ",r.map(u=>u.name).join(
", ")," only, and only a leader measures commits. ",n("code",{children:"tidemark console"})," shows all nodes."]}),n(Xi,
{nodes:r}),a&&n(ks,{of:a}),n(At,{of:a}),a&&n(b,{title:"Cluster",children:n(ee,{of:{Id:n("code",{children:a.cluster_id}),
Epoch:a.epoch,"Commit index":g(a.commit_index),Clock:n(S,{of:a.cluster_time}),"Restore point":l}})})]})}})}var xs="20",at=(e="0")=>e==="0"?"":e,As=e=>[e.max_age&&`older than ${N(e.max_age)}`,e.max_messages!=="0"&&`beyond the ne\
west ${g(e.max_messages)}`,e.max_bytes!=="0"&&`beyond ${D(e.max_bytes)}`].filter(Boolean);function wo(e){let t=[As(e).join(
e.first_limit?" or ":" and "),e.acked_by_all&&"delivered to all readers",e.acked_by.length&&`delivered to ${e.acked_by.join(
", ")}`].filter(Boolean).join(", and ");return[e.exact&&"Only for this timeline.",t?`Trims what is ${t}.`:"Trims nothing\
.",e.keep_at_least!=="0"&&`Keeps at least ${g(e.keep_at_least)}.`,e.cursor_max_idle&&`Removes cursors that are idle for ${N(
e.cursor_max_idle)}.`,e.compact_revisions_after&&`Compacts revisions after ${N(e.compact_revisions_after)}.`,e.archive_after&&
`Archives what is older than ${N(e.archive_after)}, but for the newest ${g(at(e.keep_hot)||xs)}.`].filter(Boolean).join(
" ")}var Ns=(e,t)=>e.findLast(({prefix:o,exact:s})=>!t.startsWith("hooks/")&&(!t.startsWith("settings/")||o.startsWith("\
settings/"))&&(s?t===o:t.startsWith(o)&&(o||t[0]!=="_"))),Rs=(e,t)=>e.prefix===t||t.endsWith("/")||As(e).length>1&&!e.first_limit?
e:{...e,prefix:t,exact:!0,partial:!1};async function Cs(e,t){let o=await _("TimelineService/SetPolicy",{policy:e,dry_run:!0},
t),s=o.losses.map(r=>`${r.timeline} (${g(r.messages)})`);return s.length&&s.length<Number(o.timelines_trimmed)&&s.push("\
and more"),{loses:o.truncated||o.messages_trimmed!=="0",text:`It would trim ${o.truncated?"at least ":""}${P(o.messages_trimmed,
"message")} in ${g(o.timelines_trimmed)} of ${P(o.timelines_seen,"timeline")}${s.length?": ":""}${s.join(", ")}.`}}var vo=async(e,t)=>(await Cs(
e,t)).text;async function Ps(e,t,o=""){let{loses:s,text:r}=await Cs(e,t).catch(a=>{if(!(a instanceof B)||!a.reason?.startsWith(
"ARCHIVE_"))throw a;return{loses:!0,text:`It may trim messages that cannot be counted now: ${a.message}.`}});return[/^\d+m$/.
test(De(o))&&`${o} is in minutes, not months.`,s&&r].filter(Boolean).join(" ")}var ct={exact:"only the timeline with thi\
s id",partial:"every id that begins so"},ko="the first one reached counts",$s={hours:{label:"Trim what is older than, in\
 hours",hint:"720, or 30d"},messages:{label:"Trim what is beyond the newest so many messages"},limits:{label:"With sever\
al limits",options:["",ko]},keep:{label:"Always keep so many"},archive:{label:"Archive what is older than, in hours",hint:"\
720, or 30d"},hot:{label:"but for the newest so many messages",hint:xs}},Ts={prefix:{label:"Prefix",hint:"conv/",required:!0},
match:{label:"A prefix that does not end in / matches",options:["",...Object.values(ct)]},...$s},Es=e=>({hours:ot(e.max_age),
messages:at(e.max_messages),keep:at(e.keep_at_least),archive:ot(e.archive_after),hot:at(e.keep_hot),limits:e.first_limit?
ko:""}),Ot=(e,t)=>({...t,prefix:t?.prefix??e.prefix,max_age:e.hours?tt(e.hours):void 0,max_messages:e.messages||void 0,keep_at_least:e.
keep||void 0,archive_after:e.archive?tt(e.archive):void 0,keep_hot:e.hot||void 0,exact:e.match===ct.exact||void 0,partial:e.
match===ct.partial||void 0,first_limit:e.limits===ko||void 0});function yo(e,t,...o){let s=t?Es(t):{},r=l=>e[l]||(s[l]?"\
0":""),i=l=>e[l]?De(e[l]):r(l),a=Object.entries({"max-age":i("hours"),"max-messages":r("messages"),"keep-at-least":r("ke\
ep"),"archive-after":i("archive"),"keep-hot":r("hot"),"max-bytes":at(t?.max_bytes),"cursor-max-idle":ot(t?.cursor_max_idle),
"compact-revisions-after":ot(t?.compact_revisions_after)}).map(([l,u])=>!!u&&`--${l}=${u}`),c=t?.acked_by.map(l=>`--acke\
d-by=${l}`)??[];return R("policy","set",t?.prefix??(e.prefix||"PREFIX"),e.match===ct.exact&&"--exact",e.match===ct.partial&&
"--partial",...a,e.limits?"--first-limit":!!s.limits&&"--first-limit=false",t?.acked_by_all&&"--acked-by-all",...c,...o)}
async function Ms(e,t,o){let s=Ot(e,o),{max_age:r,max_messages:i,max_bytes:a,cursor_max_idle:c,compact_revisions_after:l,
archive_after:u}=s;if(![r,i,a,c,l,u].some(h=>parseFloat(h??""))&&!s.acked_by_all&&!s.acked_by?.length)throw new Error("g\
ive an age or a number of messages");return Ps(s,t,e.hours)}var Os=(e,t)=>_("TimelineService/SetPolicy",{policy:e},t).then(
()=>"The policy is set."),Zi=n(p,{children:[n(L,{verb:"policy",title:"Try a policy",effect:"This changes nothing.",fields:Ts,
command:e=>yo(e,void 0,"--dry-run"),run:async(e,t)=>vo(Ot(t),e)}),n(L,{verb:"policy",title:"Set a policy",fields:Ts,command:e=>yo(
e),effect:"If stored messages would be trimmed, you see them first.",check:async(e,t)=>{let{policies:o}=await _("Timelin\
eService/ListPolicies",{},e);if(o.some(s=>s.prefix===t.prefix))throw new Error("the prefix has a policy: use Edit in its\
 row");return Ms(t,e)},run:async(e,t)=>Os(Ot(t),e)})]}),Qi=({of:e})=>n(L,{label:"Edit",title:`Edit the policy of ${e.prefix||
"all timelines"}`,fields:$s,values:Es(e),command:t=>yo(t,e),effect:"Conditions without a field here stay. If stored mess\
ages would be trimmed, you see them first.",check:(t,o)=>Ms(o,t,e),run:async(t,o)=>Os(Ot(o,e),t)}),ea=({prefix:e})=>n(L,
{label:"Remove",title:`Remove the policy of ${e||"all timelines"}`,effect:"A policy with a shorter prefix then applies. \
If it would trim stored messages, you see them first.",command:()=>R("policy","remove",e),check:t=>Ps({prefix:e},t),run:t=>_(
"TimelineService/SetPolicy",{policy:{prefix:e}},t).then(()=>"It is removed.")}),Ls=()=>n(b,{title:"Retention",tools:Zi,children:[
n("p",{class:"soft",children:"The policy with the longest prefix holds, alone. You see those that you may set."}),n(T,{of:w(
e=>_("TimelineService/ListPolicies",{},e)),children:({policies:e})=>n(k,{name:"Policies",rows:e,id:t=>t.prefix,columns:{
Prefix:({prefix:t})=>n("a",{href:U("timelines",{prefix:t}),children:t||"all timelines"}),Conditions:wo,Actions:t=>n("div",
{class:"row",children:[n(Qi,{of:t}),n(ea,{prefix:t.prefix})]})}})})]});var So=e=>e.server_time?Pe(e.server_time):0n,To=e=>`${e.timeline}\0${BigInt(e.seq_id).toString(16).padStart(16,"0")}`,Is=(e,t)=>Number(
So(t)-So(e))||wt(To(t),To(e)),ta=(e,t)=>t.score-e.score||Is(e,t);function oa(e){let t=new Uint8Array([...new Uint8Array(
16),...ge(To(e))]),o=new DataView(t.buffer);return o.setFloat64(0,e.score),o.setBigInt64(8,So(e)),be(t).replaceAll("+","\
-").replaceAll("/","_").replaceAll("=","")}function Bs(e,t,o){if(e.length===1)return e[0];let s=e.flatMap(d=>d.hits).sort(
t?ta:Is),r=s.slice(0,o),i=s.length>o||e.some(d=>d.next_page_token),a=e.some(d=>d.rebuilding),[c,l]=[e.map(d=>d.total),e.
map(d=>d.indexed_prefix)],u=e.flatMap(d=>d.indexed_since??[]);return{hits:r,rebuilding:a,next_page_token:i&&r.length?oa(
r.at(-1)):"",total:c.includes(void 0)?void 0:String(c.reduce((d,h)=>d+BigInt(h),0n)),lag:a?void 0:`${Math.max(...e.map(d=>parseFloat(
d.lag??"0")))}s`,indexed_prefix:l.includes("")?"":l.join(" or "),indexed_since:u.sort((d,h)=>Number(Pe(h)-Pe(d)))[0]}}var[Ds,qs]=[C.search_urls??[],20],na=({found:e,shown:t})=>n(p,{children:[n(x,{tone:e.rebuilding?"warn":"",children:[e.total!==
void 0&&`${P(e.total,"hit")}. `,e.rebuilding?"The index is being built, and hits may be missing.":`The index is at most ${N(
e.lag)} behind.`,e.indexed_prefix&&` It has only timelines that begin with ${e.indexed_prefix}.`,e.indexed_since&&n(p,{children:[
" It has only messages since ",n(S,{of:e.indexed_since}),"."]})]}),n(k,{name:"Hits",rows:e.hits,empty:"Nothing that you \
may read matches.",columns:{Timeline:o=>n(G,{id:o.timeline}),SeqId:o=>o.seq_id!=="0"&&n(ne,{timeline:o.timeline,seq:o.seq_id}),
Time:o=>n(S,{of:o.server_time,millis:!0}),Sender:o=>o.sender,Text:o=>t||o.seq_id==="0"?n("span",{class:"payload",children:o.
snippet.map(({text:s,match:r})=>r?n("mark",{children:s}):s)}):n("span",{class:"soft",children:"masked"})}})]});function sa({
params:e}){let[t,o]=A(!1),{token:s,buttons:r}=W(e),{query:i,prefix:a,sender:c,type:l,timelines:u,best:d}=e,h={query:i,prefix:a,
sender:c,type:l,timelines:!!u,page_size:qs,page_token:s,order:d?"SEARCH_ORDER_SCORE":"SEARCH_ORDER_NEWEST"},f=w(async $=>{
let E=async I=>JSON.parse(await _e(I.replace(/\/$/,"")+"/tidemark.v1.SearchService/Search",h,$));return Bs(await Promise.
all(Ds.map(E)),!!d,qs)},[h]),m=($,E)=>n(Y,{on:!!e[$],set:I=>j("search",{...e,[$]:I?"1":""}),children:E}),y=n(p,{children:[
m("best","Best first"),m("timelines","Find timelines"),n(Y,{on:t,set:o,children:"Show payloads"})]});return n(b,{title:"\
Hits",tools:y,children:[n(T,{of:f,children:$=>n(na,{found:$,shown:t})}),r(f.data?.next_page_token)]})}function js({params:e}){
return Ds.length?n(p,{children:[n(V,{fields:{query:{label:"Words",hint:'word "a phrase" -not'},prefix:{label:"Prefix"},sender:{
label:"Sender"},type:{label:"Type"}},values:e,button:"Search",send:t=>j("search",{...e,...t})}),Object.keys(e).length>0&&
n(sa,{params:e})]}):n(x,{children:["No search server is known. Start one, and give its address with ",n("code",{children:"\
--search-url"}),"."]})}var ra=1e3;async function ia({id:e,from:t,before:o},s){if(o)return{before_seq_id:o};if(!t)return{newest:!0};if(/^\d+$/.test(
t))return{from_seq_id:t};let r=/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d| UTC)?)?$/.exec(t);if(r){
let[,c,l="00:00",u="Z"]=r;return{from_time:new Date(`${c}T${l}${u.replace(" UTC","Z")}`).toISOString()}}let i={timeline:e,
message_id:t,without_content:!0},{message:a}=await _("TimelineService/Get",i,s);return{from_seq_id:a.seq_id}}async function aa(e,t,o,s){
let r=await ia(e,s);r.from_seq_id&&BigInt(r.from_seq_id)<BigInt(t.first_seq_id)&&(r.from_seq_id=t.first_seq_id);let i={timeline:t.
timeline,limit:q,max_bytes:262144,without_content:!o};return _("TimelineService/Read",{...i,...r,with_previous_digests:o},
s)}function ca({params:e,page:t,head:o,shown:s}){let[r,i,{id:a}]=[BigInt(t.first_seq_id),BigInt(t.last_seq_id),e],c=r>BigInt(
o.first_seq_id),l=i>0n&&i<BigInt(o.last_seq_id);return n(p,{children:[n("div",{class:"row",children:[n("button",{disabled:!e.
from&&!e.before,onClick:()=>j("timeline",{id:a}),children:"Newest"}),n("button",{disabled:!l,onClick:()=>j("timeline",{id:a,
from:String(i+1n)}),children:"Newer"}),n("button",{disabled:!c,onClick:()=>j("timeline",{id:a,before:String(r)}),children:"\
Older"}),n("button",{disabled:!c,onClick:()=>j("timeline",{id:a,from:o.first_seq_id}),children:"Oldest"})]}),n(k,{name:"\
Messages",rows:t.messages.toReversed(),id:u=>u.seq_id,columns:{SeqId:u=>n(ne,{timeline:o.timeline,seq:u.seq_id}),Time:u=>n(
S,{of:u.server_time,millis:!0}),Sender:u=>u.sender,Type:u=>u.type,Content:u=>n(Ee,{of:u,shown:s})}}),!c&&BigInt(o.first_seq_id)>
1n&&n(x,{children:["Everything before #",o.first_seq_id," is gone: it was trimmed, deleted with an earlier timeline of t\
his name, or left out of an import. To a participant, what precedes its join is gone too. There are no other gaps in a t\
imeline."]})]})}function la({timeline:e}){let[t,o]=A(),{token:s,buttons:r}=W(t),i=w(a=>_("TimelineService/ListCursors",{
timeline:e,read_at_least:t,page_size:q,page_token:s},a),[t,s]);return n(b,{title:"Cursors",children:[n(V,{fields:{n:{label:"\
Who has read up to SeqId"}},button:"Ask",send:a=>o(a.n||void 0)}),n(T,{of:i,children:({cursors:a})=>n(k,{name:"Cursors",
rows:a,empty:"Nobody.",columns:{Reader:c=>c.reader,Delivered:c=>g(c.delivered_seq_id),Read:c=>g(c.read_seq_id),Updated:c=>n(
S,{of:c.updated_at})}})}),r(i.data?.next_page_token)]})}function da({timeline:e}){let{token:t,buttons:o}=W(),s=w(r=>_("T\
imelineService/ListRecipients",{timeline:e,page_size:q,page_token:t},r),[t]);return n(b,{title:"Recipients",children:[n(
T,{of:s,children:r=>n(p,{children:[n("p",{children:[P(r.count,"recipient"),", in version ",r.version," of the set."]}),n(
"div",{class:"row",children:r.inboxes.map(i=>n(G,{id:i}))})]})}),o(s.data?.next_page_token)]})}function ma({timeline:e}){
let[t,o]=A(!1),s=w(async r=>{let{policies:i}=await _("TimelineService/ListPolicies",{},r),a=Ns(i,e);return{policy:a,effect:a&&
t?await vo(Rs(a,e),r):""}},[t]);return n(b,{title:"Retention",children:n(T,{of:s,children:({policy:r,effect:i})=>r?n(p,{
children:[n(ee,{of:{"Policy of":r.prefix||"all timelines",Conditions:wo(r)}}),i?n(x,{children:i}):n("div",{children:n("b\
utton",{onClick:()=>o(!0),children:"What would it trim?"})})]}):n("p",{children:"No policy that you may see applies."})})})}
var ua=e=>!/^(inbox\/|_)/.test(e),Fs=(e,t="")=>/^[1-9]\d*$/.test(t)&&`${e} ${N(t)}`,Hs=e=>[e.first_seq_id,e.last_seq_id,
e.count].join();function Us({params:e}){let{id:t="",from:o,before:s}=e,[[r,i],[a,c]]=[A(!1),A(!1)],l=w(async(f,m)=>{let y=(await _(
"TimelineService/GetTimeline",{timeline:t,without_content:!r},f)).timeline,$=m&&Hs(m.head)===Hs(y);return{head:y,page:$?
m.page:await aa(e,y,r,f)}},[o,s,r],a&&!o&&!s?ra:0),u=l.data?.head;return n(p,{children:[n(b,{title:"Messages",tools:n(p,
{children:[n(Y,{on:a&&!o&&!s,set:f=>(c(f),j("timeline",{id:t})),children:"Live"}),n(Se,{verb:"read",timeline:t,on:r,set:i})]}),
children:[n(V,{fields:{from:{label:"From SeqId, time or message id",hint:"2026-12-24 18:00"}},values:{from:o},button:"Go",
send:f=>j("timeline",{id:t,...f})}),n(T,{of:l,children:f=>n(ca,{params:e,shown:r,...f})})]}),ua(t)&&n(ts,{timeline:t}),n(
"div",{class:"columns",children:[u&&n(b,{title:"Head",children:n(ee,{of:{Holds:`${P(u.count,"message")}, ${D(u.bytes)}`,
SeqIds:`${g(u.first_seq_id)} to ${g(u.last_seq_id)}`,Created:n(S,{of:u.created_at}),Timer:Fs("new messages disappear aft\
er",u.attributes["tidemark.timer"]),Lifetime:Fs("all messages are deleted after",u.attributes["tidemark.lifetime"]),Digest:r&&
n("code",{children:ke(u.digest)}),Attributes:Nt(u.attributes)&&n("span",{class:"payload",children:Nt(u.attributes)})}})}),
n(ma,{timeline:t}),n(la,{timeline:t}),n(da,{timeline:t})]})]})}var Gs=new Map([["id","TIMELINE_ORDER_UNSPECIFIED"],["messages","TIMELINE_ORDER_MESSAGES"],["size","TIMELINE_ORDER_BYTES"],
["activity","TIMELINE_ORDER_ACTIVITY"]]);async function Ws(e,t,o){try{return await _("TimelineService/ListTimelines",{...e,
without_content:!0},o)}catch(s){let r=s instanceof B&&s.transient;throw t&&r?new Error(`${s.message}. Ask again, or give\
 a longer prefix`):s}}function pa({prefix:e}){let t=w(o=>Ws({prefix:e,count_only:!0},!0,o));return n(T,{of:t,children:o=>n(
"span",{role:"status",children:P(o.count,"timeline")})})}function zs({params:{prefix:e,by:t="id"}}){let[[o,s],[r,i]]=[A(),
A(0)],{token:a,buttons:c}=W(e,t),l={prefix:e,order:Gs.get(t),page_size:q,page_token:a},u=w(f=>Ws(l,t!=="id",f),[l,r]),d=o&&
o.prefix===e?n(pa,{prefix:e},e):n("button",{onClick:()=>s({prefix:e}),children:"Count them"}),h=f=>f===t?i(r+1):j("timel\
ines",{prefix:e,by:f});return n(p,{children:[n(V,{fields:{prefix:{label:"Prefix",hint:"conv/"}},values:{prefix:e},button:"\
List",send:f=>j("timelines",f)}),n(b,{title:e?`Beginning with ${e}`:"All that you may see",tools:d,children:[n("div",{class:"\
row",children:[n("span",{class:"soft",children:"Sort by"}),[...Gs.keys()].map(f=>n(Y,{on:f===t,set:()=>h(f),children:f}))]}),
n("small",{class:"soft",children:"To count, and for each page in another order than by id, the node looks at each timeli\
ne with the prefix."}),n(T,{of:u,children:({timelines:f})=>n(k,{name:"Timelines",rows:f,columns:{Timeline:m=>n(G,{id:m.timeline}),
Messages:m=>g(m.count),Size:m=>D(m.bytes),"Last SeqId":m=>g(m.last_seq_id),"Last message":m=>n(S,{of:m.active_at}),"Last\
 entry":m=>n(S,{of:m.last_server_time})}})}),c(u.data?.next_page_token)]})]})}function xo(e){ue.set(e),location.reload()}function Vs({problem:e}){let[t,o]=A(e??(ue.get()&&"the cluster refuses this k\
ey or token")),s=(r="")=>/^[!-~]+$/.test(r)?xo(r):o("that is no key or token");return n("main",{class:"narrow",children:[
n("h1",{children:"Tidemark"}),n(b,{title:"Sign in",children:[t&&n(x,{tone:"bad",children:["Not signed in: ",t,"."]}),n(V,
{fields:{token:{label:"API key or token",type:"password",required:!0}},button:"Sign in",send:r=>s(r.token?.trim())}),C.oidc_issuer&&
n("button",{onClick:()=>fn().catch(r=>o(r.message)),children:["Sign in at ",new URL(C.oidc_issuer).host]}),n("p",{class:"\
soft",children:"You can do here what your grants allow. This tab keeps the key until you close it."})]})]})}var Ks=new Map([["overview",["Overview",Ss]],["members",["Members",ws]],["busiest",["Busiest",Jn]],["timelines",["Timeli\
nes",zs]],["timeline",["Timeline",Us,"timelines"]],["conversations",["Conversations",os]],["message",["Message",vs]],["s\
earch",["Search",js]],["devices",["Devices",is]],["hooks",["Hooks",_s]],["changes",["Changes",ss]],["policies",["Policie\
s",Ls]],["archive",["Archive",Bn]],["access",["Keys and grants",On]],["trail",["Audit trail",Gn]],["backups",["Backups",
zn]],["runbook",["Runbooks",wn,"overview"]]]);function fa({caller:e}){let{page:t,params:o}=sn(),[s,r]=A(),[i,a,c=t]=Ks.get(
t)??["No such page",()=>null],l=t==="timeline"?`${i} ${o.id??""}`:i,u=he(null);return re(()=>{document.title=`${l} \xB7 Tid\
emark`,u.current.focus()},[l]),n(ae.Provider,{value:{caller:e,ask:r},children:[n("div",{class:"shell",children:[n("heade\
r",{children:[n("button",{class:"skip",onClick:()=>u.current.focus(),children:"Skip to the content"}),n("div",{class:"br\
and",children:[n("img",{src:"icon.svg",alt:"",width:"24",height:"24"}),"Tidemark"]}),n("nav",{"aria-label":"Pages",children:[
...Ks].map(([d,[h,,f]])=>!f&&n("a",{href:U(d),"aria-current":d===c?"page":void 0,children:h}))}),n("div",{class:"caller \
row",children:[n("span",{class:"soft",children:e.method==="anonymous"?"Nobody has to sign in":`${e.principal}, by ${e.method}`}),
ue.get()&&n("button",{onClick:()=>xo(""),children:"Sign out"})]})]}),n("main",{children:[n("h1",{ref:u,tabIndex:-1,children:l}),
n(vn,{quiet:c==="overview"||c==="members"}),n(a,{params:o},l)]})]}),s&&n(rn,{action:s,closed:()=>r(void 0)})]})}function ha({
problem:e}){let[t,o]=A(!!e);re(()=>addEventListener("refused",()=>o(!0)),[]);let s=w(r=>_("AccessService/WhoAmI",{},r));
return t?n(Vs,{problem:e}):s.data?n(fa,{caller:s.data}):n("main",{class:"narrow",children:[n("h1",{children:"Tidemark"}),
n(T,{of:s,children:()=>null})]})}var _a=await hn().then(()=>{},e=>e.message);Ho(n(ha,{problem:_a}),document.getElementById(
"app"));
